package dev.rondo.server.cli.transfer;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Names the keys that an import needs for itself on the target. For one thread. */
final class ScratchKeys {
    private final String prefix = "rondo-import-" + UUID.randomUUID() + "-";
    private final Map<Integer, String> tags = new HashMap<>(); // by slot
    private int nextTag;

    byte[] inSlot(int slot, String name) {
        while (!tags.containsKey(slot)) {
            String tag = "{" + nextTag++ + "}";
            tags.putIfAbsent(KeySlot.of(Ascii.bytes(tag)), tag);
        }
        return Ascii.bytes(tags.get(slot) + prefix + name);
    }
}
