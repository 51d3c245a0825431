package dev.rondo.compat.checks.scenario;

/** What a check relies on. All commit modes give all of these guarantees while no node fails and no link is cut. */
public enum Guarantee {
    /** A node keeps the rules of the protocol, whatever happens to other nodes. */
    PROTOCOL,
    /** A transaction or script lasts as a whole, or not at all. */
    ATOMICITY,
    /** An acknowledged write lasts. */
    DURABILITY,
    /** A command sees all acknowledged writes, and no write that will be undone. */
    CURRENT_READS,
    /** A key is there until its deadline. */
    NO_EARLY_EXPIRY,
    /** No command sees a key after its deadline. */
    NO_LATE_EXPIRY
}
