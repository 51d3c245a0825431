package dev.rondo.server.cli.transfer;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Repeats a command with keys of several slots on a sharded target, in steps that have one slot each. The source is
 * never asked: the target has the same keys as the source had before the command. For one thread.
 */
final class CrossSlotCommands {
    private static final Set<String> WRITING_LAST_KEY =
            Set.of("RENAME", "RENAMENX", "COPY", "SORT", "GEORADIUS", "GEORADIUSBYMEMBER");
    private static final Set<String> WRITING_FIRST_KEY = Set.of(
            "BITOP",
            "PFMERGE",
            "CMS.MERGE",
            "TDIGEST.MERGE",
            "SDIFFSTORE",
            "SINTERSTORE",
            "SUNIONSTORE",
            "ZDIFFSTORE",
            "ZINTERSTORE",
            "ZUNIONSTORE",
            "ZRANGESTORE",
            "GEOSEARCHSTORE");

    private final TargetWriter target;
    private final ScratchKeys scratchKeys = new ScratchKeys();

    CrossSlotCommands(TargetWriter target) {
        this.target = target;
    }

    /** @param keys the very arrays that the command has as its keys */
    void run(SourceCommand command, byte[][] keys) throws UnfollowableException {
        int database = command.database();
        switch (command.name()) {
            case "DEL", "UNLINK" -> Stream.of(keys).forEach(key -> add(database, "DEL", key));
            case "MSET", "MSETNX" -> {
                for (int i = 1; i < command.arguments().length; i += 2) {
                    add(database, "SET", command.argument(i), command.argument(i + 1));
                }
            }
            case "MSETEX" -> setEach(command, 2 + 2 * keys.length);
            case "JSON.MSET" -> {
                for (int i = 1; i < command.arguments().length; i += 3) {
                    add(database, "JSON.SET", Arrays.copyOfRange(command.arguments(), i, i + 3));
                }
            }
            case "SMOVE" -> {
                add(database, "SREM", keys[0], command.argument(3));
                add(database, "SADD", keys[1], command.argument(3));
            }
            case "RPOPLPUSH", "BRPOPLPUSH" -> move(database, keys, false, true);
            case "LMOVE", "BLMOVE" ->
                move(
                        database,
                        keys,
                        command.word(3).equals("LEFT"),
                        command.word(4).equals("LEFT"));
            default -> runOnCopies(command, keys);
        }
    }

    private void add(int database, String name, byte[]... rest) {
        target.add(SourceCommand.of(database, name, rest));
    }

    private void setEach(SourceCommand mSetEx, int optionsAt) {
        List<byte[]> arguments = List.of(mSetEx.arguments());
        for (int i = 2; i < optionsAt; i += 2) {
            List<byte[]> rest = new ArrayList<>(arguments.subList(i, i + 2));
            rest.addAll(arguments.subList(optionsAt, arguments.size()));
            add(mSetEx.database(), "SET", rest.toArray(byte[][]::new));
        }
    }

    private void move(int database, byte[][] keys, boolean fromLeft, boolean toLeft) throws UnfollowableException {
        byte[] element =
                (byte[]) target.read(SourceCommand.of(database, "LINDEX", keys[0], Ascii.decimal(fromLeft ? 0 : -1)));
        if (element == null) {
            throw new UnfollowableException("the target has lost the list '" + Ascii.string(keys[0]) + "'");
        }
        add(database, fromLeft ? "LPOP" : "RPOP", keys[0]);
        add(database, toLeft ? "LPUSH" : "RPUSH", keys[1], element);
    }

    /** Copies the inputs into the slot of the result. The copies exist only within one transaction. */
    private void runOnCopies(SourceCommand command, byte[][] keys) throws UnfollowableException {
        if (!WRITING_FIRST_KEY.contains(command.name()) && !WRITING_LAST_KEY.contains(command.name())) {
            throw UnfollowableException.of(command);
        }
        int database = command.database();
        int slot = KeySlot.of(keys[WRITING_FIRST_KEY.contains(command.name()) ? 0 : keys.length - 1]);
        IdentityHashMap<byte[], byte[]> copies = new IdentityHashMap<>();
        List<SourceCommand> restores = new ArrayList<>();
        for (byte[] key : keys) {
            if (KeySlot.of(key) != slot && !copies.containsKey(key)) {
                byte[] copy = scratchKeys.inSlot(slot, "copy-" + copies.size());
                copies.put(key, copy);
                List<?> replies = target.readAll(List.of(
                        SourceCommand.of(database, "DUMP", key), SourceCommand.of(database, "PEXPIRETIME", key)));
                if (replies.get(0) instanceof byte[] payload) {
                    restores.addAll(
                            target.stageIfLarge(SourceCommand.restore(database, copy, (Long) replies.get(1), payload)));
                }
            }
        }
        restores.forEach(target::add);
        target.add(new SourceCommand(
                database,
                Stream.of(command.arguments())
                        .map(each -> copies.getOrDefault(each, each))
                        .toArray(byte[][]::new)));
        add(database, "DEL", copies.values().toArray(byte[][]::new));
        if (command.name().startsWith("RENAME")) {
            add(database, "DEL", keys[0]);
        }
    }
}
