package dev.rondo.server.cli.transfer;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.rdb.FunctionPayload;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.stream.StreamEffects;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Applies the replication streams of the source's primaries to the target. For one thread.
 *
 * <p>The streams of a Redis Cluster have no common order. That matters only for a slot that has moved, so that two
 * primaries have sent keys of it. The commands of such a slot are not applied. Their keys are copied from the present
 * owner instead.
 *
 * <p>The import can't tell its keys from those that the target had before. So it follows a flush or swap only in
 * databases that were empty at its start.
 */
final class StreamImport implements AutoCloseable {
    private static final String NO_FUNCTIONS = "the functions can't be copied";
    private static final int UNSEEN = -1;
    private static final int SEVERAL = -2;
    private static final int MAX_MOVED_KEYS = 1000;

    private record MovedKey(int database, String name) {}

    private final Remote source;
    private final CommandTable commands;
    private final Selection selection;
    private final TargetWriter writer;
    private final HeldFieldExpiries fields;
    private final CrossSlotCommands crossSlots;
    private final int[] senders = new int[KeySlot.SLOTS]; // the shard that has sent keys of each slot
    private final Set<Integer> usedBefore = new HashSet<>(); // databases of the target
    private final boolean hadLibraries;
    private final Set<MovedKey> movedKeys = new HashSet<>();
    private final Map<Integer, RedisClusterClient> sourceDatabases = new HashMap<>();

    StreamImport(Remote source, Remote target, CommandTable commands, Selection selection)
            throws UnfollowableException {
        this.selection = selection;
        this.source = source;
        this.commands = commands;
        this.writer = new TargetWriter(target, commands);
        this.crossSlots = new CrossSlotCommands(writer, commands);
        this.fields = new HeldFieldExpiries(writer);
        this.hadLibraries = mayHaveLibraries(target);
        TargetScan.databases(writer, (node, database, hasExpiries) -> usedBefore.add(database));
        Arrays.fill(senders, UNSEEN);
        if (selection.skipsModules()) {
            writer.allowMissingKeys();
        }
    }

    Selection selection() {
        return selection;
    }

    /** Must get each value of a snapshot before the target does. */
    void holdFields(Object value) {
        fields.holdValue(value);
    }

    /** Notes that a shard of the source has sent a key. Returns whether its slot has moved. */
    boolean noteSender(int shard, byte[] key) {
        int slot = KeySlot.of(key);
        senders[slot] = senders[slot] == UNSEEN || senders[slot] == shard ? shard : SEVERAL;
        return senders[slot] == SEVERAL;
    }

    /** Applies a transaction of a shard, at the latest in {@link #flush}. */
    void apply(int shard, List<SourceCommand> transaction) throws UnfollowableException {
        for (SourceCommand command : transaction) {
            if (command.name().equals("FUNCTION")) {
                if (shard == 0) { // all primaries have the same functions
                    TargetRetry.run(NO_FUNCTIONS, () -> changeFunctions(command));
                }
            } else if (command.name().equals("FLUSHALL")) {
                empty(shard, command, database -> true, slot -> true);
            } else if (command.name().equals("FLUSHDB")) {
                empty(shard, command, database -> database == command.database(), slot -> true);
            } else if (command.name().equals("CLUSTER") && command.word(1).equals("FLUSHSLOT")) {
                empty(shard, command, database -> true, slot -> slot == DatabaseMap.number(command, 2));
            } else if (command.name().equals("SWAPDB")) {
                swap(command);
            } else if (!command.isMessage() && !isCleanUp(command)) {
                for (SourceCommand kept : selection.withoutModules(command)) {
                    write(shard, kept);
                }
            }
        }
        flushIfFull();
    }

    private void flushIfFull() throws UnfollowableException {
        if (movedKeys.size() >= MAX_MOVED_KEYS) {
            copyMovedKeys();
        }
        writer.flushIfFull();
    }

    /** Whether the command removes keys that another primary has got. Redis 8.4 and newer send it. */
    private static boolean isCleanUp(SourceCommand command) {
        return command.name().equals("TRIMSLOTS");
    }

    private void write(int shard, SourceCommand original) throws UnfollowableException {
        SourceCommand mapped = selection.databases().map(original);
        if (mapped == null) {
            return;
        }
        SourceCommand command = HeldExpiries.hold(mapped, System.currentTimeMillis());
        byte[][] keys = commands.keysOf(command.arguments());
        if (keys.length == 0) {
            throw UnfollowableException.of(command);
        }
        int slot = KeySlot.of(keys[0]);
        if (noteSender(shard, keys[0])) {
            noteMoved(original.database(), keys);
            noteMoved(DatabaseMap.destinationOf(original), keys);
        } else if (writer.isSharded() && Stream.of(keys).anyMatch(key -> KeySlot.of(key) != slot)) {
            crossSlots.run(command, keys);
        } else {
            writeAsClient(fields.hold(command));
        }
    }

    /** Deletes key by key. A flush on the target would also hit the counters, and the keys of other shards. */
    private void empty(int shard, SourceCommand command, IntPredicate databases, IntPredicate slots)
            throws UnfollowableException {
        DatabaseMap map = selection.databases();
        IntPredicate isHit = target -> map.sourceOf(target) >= 0 && databases.test(map.sourceOf(target));
        checkEmptyAtStart(command, isHit);
        flush();
        TargetScan.databases(writer, (node, database, hasExpiries) -> {
            if (isHit.test(database)) {
                TargetScan.keys(node, null, keys -> {
                    keys.stream()
                            .filter(key -> slots.test(KeySlot.of(key)) && !writer.isCounter(key))
                            .forEach(key -> delete(shard, database, key));
                    flushIfFull();
                });
            }
        });
    }

    private void delete(int shard, int targetDatabase, byte[] key) {
        int sender = senders[KeySlot.of(key)];
        if (sender == SEVERAL) {
            noteMoved(selection.databases().sourceOf(targetDatabase), new byte[][] {key});
        } else if (sender == shard || sender == UNSEEN) { // only the first key of a command is noted
            writer.add(SourceCommand.of(targetDatabase, "UNLINK", key));
        }
    }

    private void swap(SourceCommand command) throws UnfollowableException {
        DatabaseMap map = selection.databases();
        int one = DatabaseMap.number(command, 1);
        int other = DatabaseMap.number(command, 2);
        if (one == other || !(map.includes(one) || map.includes(other))) {
            return;
        }
        if (writer.isSharded() || !map.includes(one) || !map.includes(other)) {
            throw new UnfollowableException(
                    "the source has run SWAPDB, which needs both databases on a target without shards");
        }
        checkEmptyAtStart(command, target -> target == map.targetOf(one) || target == map.targetOf(other));
        writer.addSwap(map.targetOf(one), map.targetOf(other));
    }

    private void checkEmptyAtStart(SourceCommand command, IntPredicate targetDatabases) throws UnfollowableException {
        if (usedBefore.stream().anyMatch(targetDatabases::test)) {
            throw new UnfollowableException("the source has run " + command.name()
                    + ", which would also hit keys that the target had before the import");
        }
    }

    private void writeAsClient(SourceCommand command) throws UnfollowableException {
        try {
            for (byte[][] arguments : StreamEffects.forClient(command.arguments())) {
                writer.stageIfLarge(new SourceCommand(command.database(), arguments))
                        .forEach(writer::add);
            }
        } catch (CommandException e) {
            throw UnfollowableException.of(command);
        }
    }

    /** Also true if the user may not ask. */
    private static boolean mayHaveLibraries(Remote target) {
        try (UnifiedJedis node = target.server(0)) {
            return !node.functionListBinary().isEmpty();
        } catch (JedisDataException e) {
            return true;
        }
    }

    private void changeFunctions(SourceCommand command) throws UnfollowableException {
        byte[] last = command.argument(command.arguments().length - 1);
        try (KeyCopier copier = new KeyCopier(writer.liveNode(), true)) {
            if (command.word(1).equals("FLUSH") || command.word(3).equals("FLUSH")) {
                if (hadLibraries) {
                    throw new UnfollowableException("the source has removed all functions, and the target has its own");
                }
                copier.deleteLibraries();
            }
            if (command.word(1).equals("LOAD")) {
                copier.function(last);
            } else if (command.word(1).equals("DELETE")) {
                copier.deleteLibrary(last);
            } else if (command.word(1).equals("RESTORE")) {
                FunctionPayload.parse(command.argument(2)).forEach(copier::function);
            } else if (!command.word(1).equals("FLUSH")) {
                throw UnfollowableException.of(command);
            }
        } catch (FunctionPayload.FormatException e) {
            throw new UnfollowableException(NO_FUNCTIONS + ": " + Remote.reason(e));
        }
    }

    private void noteMoved(int database, byte[][] keys) {
        if (selection.databases().includes(database)) {
            Stream.of(keys).forEach(key -> movedKeys.add(new MovedKey(database, Ascii.string(key))));
        }
    }

    private void copyMovedKeys() throws UnfollowableException {
        for (MovedKey moved : movedKeys) {
            RedisClusterClient owner = sourceDatabases.computeIfAbsent(moved.database, source::cluster);
            byte[] key = Ascii.bytes(moved.name);
            byte[] payload = owner.dump(key);
            long leftMs = owner.pttl(key); // if the key has changed in between, it comes again
            long atMs = leftMs < 0 ? -1 : HeldExpiries.hold(System.currentTimeMillis() + leftMs);
            int database = selection.databases().targetOf(moved.database);
            SourceCommand copy = payload == null || leftMs < -1
                    ? SourceCommand.of(database, "DEL", key)
                    : SourceCommand.restore(database, key, atMs, payload);
            for (SourceCommand kept : selection.withoutModules(fields.hold(copy))) {
                writer.stageIfLarge(kept).forEach(writer::add);
            }
            writer.flushIfFull();
        }
        movedKeys.clear();
    }

    /** Waits until the target has everything. */
    void flush() throws UnfollowableException {
        copyMovedKeys();
        writer.flush();
    }

    /** Checks that the target has lost no write of the streams. Returns a node that answers. */
    Remote checkTarget() throws UnfollowableException {
        writer.checkCounters();
        return writer.liveNode();
    }

    /** Removes the traces of the import from the target, also after a failure. */
    void cleanUp() throws IOException {
        writer.liveNode(); // fails at once if the target is gone
        writer.removeCounters();
        HeldExpiries.release(writer, fields);
    }

    @Override
    public void close() {
        writer.close();
        sourceDatabases.values().forEach(RedisClusterClient::close);
    }
}
