package dev.rondo.compat.checks.scenario;

/**
 * What all scenarios of a run must know.
 *
 * @param isCrossSlot whether a request may have keys of several slots
 * @param evicts whether the cluster evicts keys with a deadline
 * @param isLight whether rounds should use as few connections and requests as they can
 */
public record Style(boolean isCrossSlot, boolean evicts, boolean isLight) {}
