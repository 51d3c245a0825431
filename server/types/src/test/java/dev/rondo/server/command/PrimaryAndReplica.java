package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.Tombstones;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.replay.DirectReplay;
import dev.rondo.server.replay.Replayer;
import dev.rondo.server.replay.ShadowKeyspace;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.DataCommands;
import dev.rondo.server.types.hash.HashValue;
import dev.rondo.server.types.list.ListValue;
import dev.rondo.server.types.set.SetValue;
import dev.rondo.server.types.stream.StreamValue;
import dev.rondo.server.types.zset.SortedSetValue;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands as the primary of a slot does, and replays their effects as its replica, at once but by a clock that is
 * an hour ahead. All keys bear the hash tag {@code {t}}, as in a cluster.
 */
public final class PrimaryAndReplica {
    /** Runs an effect on the replica: see {@link Replayer#apply}. */
    public interface Applier {
        @Nullable String apply(Slot slot, long version, long nowMs, byte[][] command, BorrowedValue value);
    }

    static final long NOW_MS = 1_700_000_000_000L;

    private static final CommandTable TABLE = new CommandTable(DataCommands.classic());
    public final Databases primary = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
    public final Databases replica = new Databases(NodeRuntime.system(), 1, Slot.Role.REPLICA, BuiltIns.TYPES);
    /** What the commands propagated, as words. */
    public final List<String> effects = new ArrayList<>();

    private final CommitPath wayToReplica;
    private final CommandRunner onPrimary = new CommandRunner(TABLE, primary, this::propagate);
    private final CommandRunner onReplica = new CommandRunner(TABLE, replica, this::propagate);
    final Call call = onPrimary.call;
    private boolean replaysAtOnce;
    /** The primary's clock. */
    public long nowMs = NOW_MS;

    /** Commands run on the keys of one slot, which this thread has locked all the time. */
    public PrimaryAndReplica() {
        this(PrimaryAndReplica::late);
        replaysAtOnce = true;
    }

    /** As the other constructor, with another way from the primary to the replica. */
    public PrimaryAndReplica(Function<Applier, CommitPath> wayToReplica) {
        Replayer replayer = new Replayer(replica, () -> TABLE, new CommandStats(TABLE.size()));
        this.wayToReplica = wayToReplica.apply((slot, version, atMs, command, value) -> {
            Slot copy = Locked.lock(replica.get(0).slot(slot.index()));
            try {
                return replayer.apply(copy, version, atMs, command, value);
            } finally {
                copy.unlock();
            }
        });
        Locked.lock(primary.get(0).slotOf(Ascii.bytes("{t}")));
        Locked.lock(replica.get(0).slotOf(Ascii.bytes("{t}")));
    }

    private void propagate(Effects batch, long atMs) {
        for (int i = 0; i < batch.size(); i++) {
            effects.add(Stream.of(batch.command(i)).map(Ascii::string).collect(Collectors.joining(" ")));
        }
        wayToReplica.commit(batch, atMs);
    }

    /** A replica applies everything late: it must not matter. */
    private static CommitPath late(Applier applier) {
        return (batch, atMs) -> {
            for (int i = 0; i < batch.size(); i++) {
                byte[][] effect = batch.command(i);
                assertNull(
                        applier.apply(batch.slot(), batch.version(i), atMs + 3_600_000, effect, BorrowedValue.NONE),
                        () -> "the replica refuses " + Ascii.string(effect[0]));
            }
        };
    }

    /** Runs a command, and then compares all keys with those of the replica. */
    public String run(String... words) {
        String reply = onPrimary.run(nowMs, words);
        if (replaysAtOnce) {
            byte[] tag = Ascii.bytes("{t}");
            new ShadowKeyspace(new DirectReplay())
                    .requireEqual(primary.get(0).slotOf(tag), replica.get(0).slotOf(tag));
        }
        return reply;
    }

    /** Runs one of many commands that prepare a test. The next {@link #run} compares the keys. */
    public void prepare(String... words) {
        onPrimary.run(nowMs, words);
    }

    /** Runs a command as the replica does for clients that sent READONLY. */
    public String readFromReplica(String... words) {
        return onReplica.run(nowMs, words);
    }

    /** Removes a key as it is done when memory is short. */
    void evict(String key) {
        Slot slot = primary.get(0).slotOf(Ascii.bytes(key));
        slot.lock();
        try {
            call.begin(null, primary.get(0), new ReplyWriter(0), nowMs);
            call.locked(slot, slot);
            call.maintenance().evict(slot, Objects.requireNonNull(slot.find(Ascii.bytes(key))));
            call.commit();
        } finally {
            slot.unlock();
        }
    }

    /** Runs commands separated by semicolons. */
    public void runAll(String commands) {
        for (String command : commands.split(";")) {
            run(command.trim().split(" "));
        }
    }

    /** What the slots have added up from change to change is what their entries take. */
    void assertMemoryIsAccountedFor() {
        assertMemoryIsAccountedFor(primary);
        assertMemoryIsAccountedFor(replica);
    }

    private static void assertMemoryIsAccountedFor(Databases databases) {
        Slot slot = databases.get(0).slotOf(Ascii.bytes("{t}"));
        long[] sum = {0};
        slot.forEach(entry -> {
            sum[0] += Footprint.of(entry);
            // Groups of streams and nodes of long lists are not looked at after every change.
            if (entry.value() instanceof Value value
                    && (value instanceof StreamValue || value instanceof ListValue list && list.nodes() > 16)) {
                sum[0] += value.accountedBytes() - value.footprintBytes();
            }
        });
        assertEquals(sum[0], slot.bytes());
        assertEquals(sum[0], databases.memory().usage().dataBytes());
    }

    public void assertSameKeys() {
        assertEquals(keys(primary), keys(replica));
    }

    /** Both know as of when each key is gone that was deleted. */
    public void assertSameDeletions() {
        Slot slot = primary.get(0).slotOf(Ascii.bytes("{t}"));
        Slot copy = replica.get(0).slotOf(Ascii.bytes("{t}"));
        for (Slot each : List.of(slot, copy)) {
            Tombstones deletions = Objects.requireNonNull(each.deletions().tombstones());
            deletions.visit(0, deletions.end(), (key, version) -> {
                if (slot.find(key) == null) {
                    assertEquals(
                            slot.deletions().deletedAt(key), copy.deletions().deletedAt(key), () -> Ascii.string(key));
                }
                return true;
            });
        }
    }

    /** All keys with the hash tag {@code {t}}, with their values, expiries and versions as texts. */
    public static Map<String, String> keys(Databases databases) {
        Map<String, String> keys = new TreeMap<>();
        Slot slot = databases.get(0).slotOf(Ascii.bytes("{t}"));
        slot.forEach(entry -> keys.put(Ascii.string(entry.key()), describe(entry)));
        return keys;
    }

    private static String describe(Entry entry) {
        return content(entry.value()) + " until " + entry.expireAtMs() + " version " + entry.version();
    }

    private static String content(Object value) {
        if (value instanceof HashValue hash) {
            Map<String, String> fields = new TreeMap<>();
            hash.forEach((field, content) ->
                    fields.put(Ascii.string(field), Ascii.string(content) + " until " + hash.expiryOf(field)));
            return fields.toString();
        }
        if (value instanceof SetValue set) {
            return set.members().stream().map(Ascii::string).sorted().toList().toString();
        }
        if (value instanceof SortedSetValue sorted) { // a file can change the encoding
            List<String> members = new ArrayList<>();
            sorted.forEach((member, score) -> members.add(Ascii.string(member) + " " + score));
            return members.toString();
        }
        if (value instanceof StreamValue stream) { // replicas need not know these times and counters
            stream.groups()
                    .forEach(group -> group.consumers().forEach(consumer -> {
                        consumer.seen(0);
                        consumer.active(0);
                    }));
            StreamValue copy = stream.copy();
            copy.editProducers().duplicates(0);
            return HexFormat.of().formatHex(DumpPayload.of(copy));
        }
        return value instanceof Value collection
                ? HexFormat.of().formatHex(DumpPayload.of(collection))
                : Ascii.string(StringValue.bytes(value));
    }
}
