package dev.rondo.server.cluster.raft.replicated;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every write of a single server replays. For tests and the fuzzer: each change takes time in proportion to
 * the size of its keys. Thread-safe.
 *
 * <p>The shadow gets each change as a record, as the replica of a replicated server does. It has none of the server's
 * settings. After each record, the keys of its effects must be equal on both sides, with their expiries and metadata.
 * They must also pass through the RDB format unchanged. The server must begin without keys.
 */
public final class ShadowKeyspace {
    private static final int MAX_SHOWN_CHARS = 1000;

    private @Nullable AssertionError firstDifference; // guarded by this

    /** Returns the observer of a server's changes. */
    public CommitPath follow(Databases server, Supplier<CommandTable> commands) {
        return new Replica(server, commands);
    }

    /** Returns the first difference since the last call. The keys of the shadow stay wrong until they are removed. */
    public synchronized Optional<AssertionError> takeDifference() {
        Optional<AssertionError> taken = Optional.ofNullable(firstDifference);
        firstDifference = null;
        return taken;
    }

    private final class Replica implements CommitPath {
        private final Databases server;
        private final Databases shadow;
        private final Supplier<CommandTable> commands;
        private final RecordWriter writer = new RecordWriter();
        private final UnitApplier applier;

        Replica(Databases server, Supplier<CommandTable> commands) {
            this.server = server;
            this.shadow = new Databases(server.count(), Slot.Role.PRIMARY, server.types());
            this.commands = commands;
            KeyspaceLog log = new KeyspaceLog(shadow, commands);
            log.loaded(0);
            this.applier = new UnitApplier(shadow, commands, new CommandStats(0), log, new Quarantine(shadow));
        }

        @Override
        public void commit(Effects effects, long nowMs) {
            synchronized (ShadowKeyspace.this) {
                try {
                    check(!effects.isIncomplete(), "a fault has aborted a command");
                    LogRecord.Unit unit = (LogRecord.Unit) LogRecord.decode(LogRecord.encode(writer, effects, nowMs));
                    UnitApplier.Damage damage = applier.apply(unit);
                    if (damage != null) {
                        throw new AssertionError(damage.failure());
                    }
                    for (LogRecord.Effect effect : unit.effects()) {
                        compareKeys(effect);
                    }
                } catch (RuntimeException | RdbFormatException | AssertionError e) {
                    if (firstDifference == null) {
                        firstDifference = new AssertionError(e.getMessage() + "; the effects: " + text(effects), e);
                    }
                }
            }
        }

        private void compareKeys(LogRecord.Effect effect) throws RdbFormatException {
            CommandSpec spec = requireNonNull(commands.get().named(effect.command()));
            int other = spec.hasOtherDatabase() ? spec.otherDatabase(effect.command()) : -1;
            for (byte[] key : spec.keysOrNone(effect.command())) {
                compare(effect.database(), key);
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
                Entry entry = original.find(key);
                String expected = summary(entry);
                String replayed = summary(copy.find(key));
                check(
                        expected.equals(replayed),
                        "the key " + Ascii.string(key) + " in database " + database + " is " + expected
                                + ", but its replay is " + replayed);
                if (entry != null) {
                    Object loaded = DumpPayload.parse(DumpPayload.of(entry.value()), server.types());
                    check(
                            SlotDigest.hashOf(loaded) == SlotDigest.hashOf(entry.value()),
                            "the RDB format changes the key " + Ascii.string(key));
                }
            } finally {
                copy.unlock();
            }
        }
    }

    private static void check(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }

    private static String summary(@Nullable Entry entry) {
        return entry == null
                ? "missing"
                : "a " + entry.type().redisName() + " with the hash "
                        + Long.toHexString(SlotDigest.hashOf(entry.value())) + " and the expiry " + entry.expireAtMs();
    }

    private static String text(Effects effects) {
        String all = IntStream.range(0, effects.size())
                .mapToObj(i -> "db " + effects.database(i) + ": "
                        + Stream.of(effects.command(i)).map(Ascii::string).collect(Collectors.joining(" ")))
                .collect(Collectors.joining("; "));
        return all.length() > MAX_SHOWN_CHARS ? all.substring(0, MAX_SHOWN_CHARS) + "..." : all;
    }
}
