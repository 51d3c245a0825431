package dev.rondo.compat.checks.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.keyspace.KeySlot;

/**
 * Where and when a command has run, as far as its client knows. That decides which faults can have affected it.
 *
 * @param slot {@link #ANY_SLOT} if the command concerns all keys
 * @param node the primary that ran it; {@link #UNKNOWN_NODE} if a gateway or a relay may have passed it on
 * @param fromNs when it was sent
 * @param toNs when the client had its reply, or gave up
 */
public record Request(int slot, int node, long fromNs, long toNs) {
    public static final int ANY_SLOT = -1;
    public static final int UNKNOWN_NODE = -1;

    public static int slotOf(String key) {
        return KeySlot.of(key.getBytes(ISO_8859_1));
    }
}
