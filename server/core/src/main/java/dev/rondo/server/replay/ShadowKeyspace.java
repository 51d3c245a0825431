package dev.rondo.server.replay;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.ValueSkipper;
import dev.rondo.server.resp.Ascii;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every write of a single server replays. For tests and the fuzzer: each change takes time in proportion to
 * the size of its keys. Thread-safe.
 *
 * <ul>
 *   <li>The shadow gets each change through a {@link Replay}. It has none of the server's settings, and its clock is
 *       often an hour ahead, as when an AOF is loaded.
 *   <li>After each change, the keys of its effects must be equal on both sides, with their expiries and metadata.
 *   <li>Their values must pass through the RDB format unchanged. Sometimes the shadow goes on with the loaded value, as
 *       a replica does after a checkpoint.
 *   <li>All other keys are compared too, as often as their size allows. This finds changes without an effect.
 * </ul>
 *
 * <p>The server must begin without keys.
 */
public final class ShadowKeyspace {
    /** The way in which changes reach the shadow. */
    public interface Replay {
        /** Returns what runs effects on the shadow, for one thread at a time. It throws if an effect fails. */
        CommitPath into(Databases shadow, Supplier<CommandTable> commands);

        /** The hash of a value with its type and metadata. It must not depend on the encoding. */
        long hashOf(Object value);
    }

    private static final int MAX_SHOWN_CHARS = 1000;
    private static final long REPLAY_DELAY_MS = 3_600_000;
    private static final int FOOTER_BYTES = DumpPayload.footer(0, 0).length;
    private static final int ONE_RELOAD_IN = 8;

    /** On average, a change causes the comparison of so many bytes of other keys. */
    private static final int SWEPT_BYTES_PER_CHANGE = 512;

    private final Replay replay;
    private volatile @Nullable Replica replica;
    private @Nullable AssertionError firstDifference; // guarded by this

    public ShadowKeyspace(Replay replay) {
        this.replay = replay;
    }

    /** Returns the observer of a server's changes. */
    public CommitPath follow(Databases server, Supplier<CommandTable> commands) {
        Replica follower = new Replica(server, commands);
        replica = follower;
        return follower;
    }

    /**
     * Compares all keys that no request is using, and returns the first difference since the last call. The keys of the
     * shadow stay wrong until they are removed.
     */
    public Optional<AssertionError> takeDifference() {
        Replica follower = replica;
        if (follower != null) {
            follower.sweep();
        }
        synchronized (this) {
            Optional<AssertionError> taken = Optional.ofNullable(firstDifference);
            firstDifference = null;
            return taken;
        }
    }

    private synchronized void note(Throwable difference, String circumstance) {
        if (firstDifference == null) {
            firstDifference = new AssertionError(difference.getMessage() + "; " + circumstance, difference);
        }
    }

    private final class Replica implements CommitPath {
        private final Databases server;
        private final Databases shadow;
        private final Supplier<CommandTable> commands;

        private final CommitPath applier;
        private final AtomicLong sweepCreditBytes = new AtomicLong();

        Replica(Databases server, Supplier<CommandTable> commands) {
            this.server = server;
            this.shadow = new Databases(server.runtime(), server.count(), Slot.Role.PRIMARY, server.types());
            this.commands = commands;
            this.applier = replay.into(shadow, commands);
        }

        @Override
        public void commit(Effects effects, long nowMs) {
            synchronized (ShadowKeyspace.this) {
                try {
                    check(!effects.isIncomplete(), "a fault has aborted a command");
                    applier.commit(effects, nowMs % 2 == 0 ? nowMs + REPLAY_DELAY_MS : nowMs);
                    for (int i = 0; i < effects.size(); i++) {
                        compareKeys(effects.database(i), effects.command(i));
                    }
                } catch (RuntimeException | RdbFormatException | AssertionError e) {
                    note(e, "the effects: " + text(effects));
                }
            }
            if (sweepCreditBytes.addAndGet(SWEPT_BYTES_PER_CHANGE)
                    >= server.memory().usage().dataBytes()) {
                sweep();
            }
        }

        /** Waits for no slot, because the caller may have locked others. */
        void sweep() {
            sweepCreditBytes.set(0);
            for (Keyspace keyspace : server.existing()) {
                Keyspace copies = shadow.get(keyspace.database());
                BitSet indexes = keyspace.slotsWithKeys();
                synchronized (ShadowKeyspace.this) {
                    indexes.or(copies.slotsWithKeys());
                }
                indexes.stream().mapToObj(keyspace::slot).forEach(original -> {
                    if (original.tryLock()) {
                        try {
                            sweep(original, copies.slot(original.index()));
                        } finally {
                            original.unlock();
                        }
                    }
                });
            }
        }

        private void sweep(Slot original, Slot copy) {
            synchronized (ShadowKeyspace.this) {
                copy.lock();
                try {
                    if (!original.isOccupied()) { // a script commits at its end
                        requireEqual(original, copy);
                    }
                } catch (RuntimeException | AssertionError e) {
                    note(e, "no effect has named this change");
                } finally {
                    copy.unlock();
                }
            }
        }

        private void compareKeys(int database, byte[][] effect) throws RdbFormatException {
            CommandSpec spec = requireNonNull(commands.get().named(effect));
            int other = spec.hasOtherDatabase() ? spec.otherDatabase(effect) : -1;
            for (byte[] key : spec.keysOrNone(effect)) {
                compare(database, key);
                if (other >= 0) {
                    compare(other, key);
                }
            }
        }

        private void compare(int database, byte[] key) throws RdbFormatException {
            Slot original = server.get(database).slotOf(key);
            check(original.isLockedByMe(), "the server has not locked the key " + Ascii.string(key));
            Slot copy = shadow.get(database).slotOf(key);
            copy.lock();
            try {
                requireEqual(original, copy, key);
                Entry replayed = copy.find(key);
                if (replayed != null) {
                    Object value = requireNonNull(original.find(key)).value();
                    byte[] payload = DumpPayload.of(value);
                    Object loaded = DumpPayload.parse(payload, server.types());
                    RdbReader skipped = new RdbReader(payload, 0, payload.length - FOOTER_BYTES);
                    new ValueSkipper(skipped).skip(skipped.readByte());
                    check(skipped.remaining() == 0, "a reader could not skip the key " + Ascii.string(key));
                    long hash = replay.hashOf(replayed.value());
                    check(replay.hashOf(loaded) == hash, "the RDB format changes the key " + Ascii.string(key));
                    if (hash % ONE_RELOAD_IN == 0) {
                        copy.setValue(replayed, loaded);
                    }
                }
            } finally {
                copy.unlock();
            }
        }
    }

    /** Throws an {@link AssertionError} unless two locked slots have equal keys. */
    public void requireEqual(Slot original, Slot copy) {
        original.forEach(entry -> requireEqual(original, copy, entry.key()));
        if (copy.size() != original.size()) {
            copy.forEach(entry -> requireEqual(original, copy, entry.key()));
        }
    }

    private void requireEqual(Slot original, Slot copy, byte[] key) {
        String expected = summary(original.find(key));
        String replayed = summary(copy.find(key));
        if (!expected.equals(replayed)) {
            throw new AssertionError("the key " + Ascii.string(key) + " in database " + original.database() + " is "
                    + expected + ", but its replay is " + replayed);
        }
    }

    private static void check(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }

    private String summary(@Nullable Entry entry) {
        return entry == null
                ? "missing"
                : "a " + entry.type().redisName() + " with the hash " + Long.toHexString(replay.hashOf(entry.value()))
                        + " and the expiry " + entry.expireAtMs();
    }

    private static String text(Effects effects) {
        String all = IntStream.range(0, effects.size())
                .mapToObj(i -> "db " + effects.database(i) + ": "
                        + Stream.of(effects.command(i)).map(Ascii::string).collect(Collectors.joining(" ")))
                .collect(Collectors.joining("; "));
        return all.length() > MAX_SHOWN_CHARS ? all.substring(0, MAX_SHOWN_CHARS) + "..." : all;
    }
}
