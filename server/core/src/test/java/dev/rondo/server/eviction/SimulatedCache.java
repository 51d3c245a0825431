package dev.rondo.server.eviction;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EvictionPolicy;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.resp.Ascii;
import java.util.SplittableRandom;

/** A keyspace with an evictor, keys of equal size, and a clock that the test sets. */
final class SimulatedCache {
    private static final byte[] VALUE = new byte[100];

    final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, DataTypes.STRINGS_ONLY);
    final NodeMemory memory = databases.memory();
    final CommandStats.Shard stats = new CommandStats(0).newShard();
    long nowMs = 1_800_000_000_000L;

    private final SplittableRandom random = new SplittableRandom(1);
    final Evictor evictor = new Evictor(
            NodeRuntime.system(),
            new Call(databases, (effects, atMs) -> {}, stats, random, new KeyspaceEvents(null)),
            () -> nowMs,
            () -> true);

    Slot slot(int index) {
        return databases.get(0).slot(index);
    }

    void limit(long bytes, EvictionPolicy policy) {
        memory.rules(new EvictionRules(bytes, policy, 5, 10, 10, 1));
    }

    /** Reads a key, or adds it. Returns whether it was there. */
    boolean use(int slotIndex, int number, long expireAtMs) {
        byte[] key = Ascii.decimal(10_000_000 + number);
        Slot slot = slot(slotIndex);
        slot.lock();
        try {
            Entry entry = slot.find(key);
            if (entry != null) {
                memory.eviction().used(entry, nowMs, random);
                return true;
            }
            entry = slot.add(key, VALUE);
            slot.setExpiry(entry, expireAtMs);
            memory.eviction().added(entry, nowMs);
            return false;
        } finally {
            slot.unlock();
        }
    }

    /** Adds keys to a slot, and lets a minute pass. */
    void fill(int slotIndex, int keys, long expireAtMs) {
        int first = slot(slotIndex).size();
        for (int i = 0; i < keys; i++) {
            use(slotIndex, first + i, expireAtMs);
        }
        nowMs += 60_000;
    }

    boolean makeRoom() {
        return evictor.makeRoom(Long.MAX_VALUE);
    }
}
