package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.SelectiveRemoval;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A small language of effects for simulations. Effects depend on the existing data, so that a lost or duplicated one
 * becomes visible.
 */
public final class SimulatedCommands {
    /** What has become of a write in mode {@code replica}. */
    public enum State {
        WAITING,
        CONFIRMED,
        /** The rules let the client get its normal reply without a confirmation. */
        UNCONFIRMED,
        /** Another node serves the slot, and the client gets an error. */
        LOST
    }

    private SimulatedCommands() {}

    /** The stored keys of an effect. */
    public static byte[][] keysOf(byte[][] effect) {
        int database = DatabaseEffects.databaseOf(effect);
        byte[][] command = DatabaseEffects.commandOf(effect);
        return switch (name(command)) {
            case "FLUSHDB" -> new byte[][] {StoredKey.wildcard(database)};
            case "MOVE" ->
                new byte[][] {
                    StoredKey.of(database, command[1]), StoredKey.of((int) Ascii.toLong(command[2]), command[1])
                };
            default ->
                Arrays.stream(namesOf(command))
                        .map(name -> StoredKey.of(database, name))
                        .toArray(byte[][]::new);
        };
    }

    private static byte[][] namesOf(byte[][] command) {
        return switch (name(command)) {
            case "SET", "APPEND", "EXPIRE", "DELIFEQ" -> new byte[][] {command[1]};
            case "RENAME" -> new byte[][] {command[1], command[2]};
            case "DEL" -> Arrays.copyOfRange(command, 1, command.length);
            default -> new byte[][] {};
        };
    }

    /**
     * Returns the effect of a command for the copies; null if it does nothing. A deletion names only existing keys, or
     * all its keys if other nodes may hold more than this one.
     */
    public static byte @Nullable [][] effect(Slot slot, byte[][] command) {
        if (!name(command).equals("DEL") || slot.deletions().mayOthersHaveMore()) {
            return command;
        }
        List<byte[]> effect = new ArrayList<>(List.of(Ascii.bytes("DEL")));
        for (byte[] key : keysOf(command)) {
            byte[] name = StoredKey.nameOf(key);
            if (slot.find(key) != null && effect.stream().noneMatch(other -> Arrays.equals(other, name))) {
                effect.add(name);
            }
        }
        return effect.size() == 1
                ? null
                : DatabaseEffects.of(DatabaseEffects.databaseOf(command), effect.toArray(new byte[0][]));
    }

    /** Runs a command and commits it. The effect is the command itself. */
    public static PendingCommit commit(CommitLedger ledger, Slot slot, long nowMs, byte[]... command) {
        return commit(ledger, slot, nowMs, List.<byte[][]>of(command));
    }

    /** The same for a transaction. */
    public static PendingCommit commit(CommitLedger ledger, Slot slot, long nowMs, List<byte[][]> commands) {
        slot.lock();
        try {
            long version = slot.position().nextVersion(nowMs);
            Effects effects = new Effects();
            effects.begin(slot);
            for (byte[][] command : commands) {
                run(slot, version, command);
                effects.add(command);
            }
            ledger.commit(effects, nowMs);
            return ledger.handOver(0).all().get(0).request(null);
        } finally {
            slot.unlock();
        }
    }

    /** Runs a command. Returns false if it fails. */
    public static boolean run(Slot slot, long version, byte[][] effect) {
        if (DatabaseEffects.isFlush(effect)) {
            SelectiveRemoval.flush(slot, DatabaseEffects.databaseOf(effect), version, false);
            return true;
        }
        byte[][] command = DatabaseEffects.commandOf(effect).clone();
        byte[][] keys = keysOf(effect);
        System.arraycopy(keys, 0, command, 1, keys.length);
        return runOnStoredKeys(slot, version, command);
    }

    private static boolean runOnStoredKeys(Slot slot, long version, byte[][] command) {
        switch (name(command)) {
            case "SET-OR-FAIL" -> { // fails on every copy
                if (!slot.isPrimary()) {
                    return false;
                }
                set(slot, version, command[1], command[2]);
            }
            case "SET" -> {
                Entry entry = set(slot, version, command[1], command[2]);
                if (command.length > 3) { // PXAT, which only the log has
                    slot.setExpiry(entry, Ascii.toLong(command[4]));
                }
            }
            case "APPEND" -> {
                Entry entry = slot.find(command[1]);
                String old = entry == null ? "" : text(entry);
                long expiry = entry == null ? Entry.NO_EXPIRY : entry.expireAtMs();
                Entry changed = set(slot, version, command[1], Ascii.bytes(old + Ascii.string(command[2])));
                slot.setExpiry(changed, expiry);
            }
            case "EXPIRE" -> {
                Entry entry = slot.find(command[1]);
                if (entry != null) {
                    slot.setExpiry(entry, Ascii.toLong(command[2]));
                    slot.setVersion(entry, version);
                    slot.listeners().touched(command[1]);
                }
            }
            case "RENAME", "MOVE" -> {
                Entry source = slot.find(command[1]);
                byte[] value = source == null ? null : Ascii.bytes(text(source)); // a removal frees the chunks
                if (source != null) {
                    slot.remove(command[1], version);
                    slot.listeners().touched(command[1]);
                    Entry target = set(slot, version, command[2], value);
                    slot.setExpiry(target, source.expireAtMs());
                }
            }
            case "DEL" -> {
                for (int i = 1; i < command.length; i++) {
                    boolean copy = !slot.isPrimary(); // the key may be missing if the copy is incomplete
                    boolean exists = slot.find(command[i]) != null;
                    if (copy || slot.deletions().mayOthersHaveMore() || exists) {
                        slot.remove(command[i], version);
                    }
                    if (exists) {
                        slot.listeners().touched(command[i]);
                    }
                }
            }
            case "DELIFEQ" -> { // like the removal of members, which deletes the key only if they were the last ones
                Entry entry = slot.find(command[1]);
                if (entry != null && text(entry).equals(Ascii.string(command[2]))) {
                    slot.remove(command[1], version);
                    slot.listeners().touched(command[1]);
                }
            }
            case "FLUSH" -> slot.flush(version, false);
            default -> throw new IllegalArgumentException(name(command));
        }
        return true;
    }

    private static Entry set(Slot slot, long version, byte[] key, byte[] value) {
        Entry entry = slot.find(key);
        if (entry == null) {
            entry = slot.add(key, value);
        } else {
            slot.setValue(entry, value);
        }
        slot.setExpiry(entry, Entry.NO_EXPIRY);
        slot.setVersion(entry, version);
        slot.listeners().touched(key);
        return entry;
    }

    private static String name(byte[][] command) {
        return DatabaseEffects.nameOf(command);
    }

    private static String text(Entry entry) {
        return Ascii.string(StringValue.bytes(entry.value()));
    }

    /** Returns the contents of a locked slot in a form that can be compared. */
    public static Map<String, String> contents(Slot slot) {
        Map<String, String> contents = new TreeMap<>();
        slot.forEach(entry -> contents.put(
                Ascii.string(entry.key()), text(entry) + " until " + entry.expireAtMs() + " of " + entry.version()));
        return contents;
    }

    /**
     * The state of a write when all replicas have answered, also to a request for a new confirmation.
     *
     * @param pass lets time pass, and processes everything that is possible
     */
    public static State outcome(PendingCommit commit, Runnable pass) {
        for (int round = 0; round < 2; round++) {
            pass.run();
            commit.isDecided(true);
        }
        return stateOf(commit);
    }

    /** Reconsiders a write. */
    public static State stateOf(PendingCommit commit) {
        if (!commit.isDecided(true)) {
            return State.WAITING;
        }
        if (commit.isConfirmed()) {
            return State.CONFIRMED;
        }
        String error = commit.error(List.of(commit), false);
        assertTrue(error == null || error.equals(CommitMode.LOST_TO_ANOTHER), error);
        return error == null ? State.UNCONFIRMED : State.LOST;
    }
}
