package dev.rondo.server.cli.transfer;

import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/**
 * Keeps keys from expiring on the target during an import. The import lags behind the source. So a key could expire on
 * the target before the command that renews it arrives. Each expiry is therefore moved far into the future, and moved
 * back at the end. Until then, the source's DEL removes expired keys. For one thread.
 */
final class HeldExpiries {
    /** More than 200,000 years, and no number that anybody would choose for "never". */
    private static final long SHIFT_MS = 7_300_000_000_000_000L;
    /** Later expiries, after the year 2286, stay as they are. */
    static final long MAX_HELD_MS = 10_000_000_000_000L;

    private static final byte[] PXAT = Ascii.bytes("PXAT");

    private HeldExpiries() {}

    /** The expiry for the target. A negative number means none. */
    static long hold(long atMs) {
        return atMs < 0 || atMs >= MAX_HELD_MS ? atMs : atMs + SHIFT_MS;
    }

    /**
     * Rewrites a command that sets an expiry. Its conditions are dropped, since the source sends only commands that
     * have succeeded.
     *
     * @param nowMs the start of the relative times that Redis 5 and 6 send
     */
    static SourceCommand hold(SourceCommand command, long nowMs) {
        return switch (command.name()) {
            case "EXPIRE" -> expire(command, nowMs + 1000 * number(command, 2));
            case "PEXPIRE" -> expire(command, nowMs + number(command, 2));
            case "EXPIREAT" -> expire(command, 1000 * number(command, 2));
            case "PEXPIREAT" -> expire(command, number(command, 2));
            case "SETEX" -> set(command, 3, nowMs + 1000 * number(command, 2));
            case "PSETEX" -> set(command, 3, nowMs + number(command, 2));
            case "SET" -> holdSet(command, nowMs);
            case "MSETEX" -> holdMSetEx(command);
            case "RESTORE", "RESTORE-ASKING" -> holdRestore(command, nowMs);
            default -> command;
        };
    }

    private static SourceCommand holdSet(SourceCommand command, long nowMs) {
        for (int i = 3; i + 1 < command.arguments().length; i++) {
            String option = command.word(i);
            if (Set.of("EX", "PX", "EXAT", "PXAT").contains(option)) {
                long ms = number(command, i + 1) * (option.startsWith("E") ? 1000 : 1);
                return set(command, 2, option.endsWith("AT") ? ms : nowMs + ms);
            }
            i += option.startsWith("IF") ? 1 : 0; // the value of IFEQ is no option
        }
        return command;
    }

    /** The source has already turned a duration into a time. */
    private static SourceCommand holdMSetEx(SourceCommand command) {
        int end = 2 + 2 * (int) number(command, 1);
        List<byte[]> expiry = List.of();
        for (int i = end; i < command.arguments().length; i++) {
            switch (command.word(i)) {
                case "KEEPTTL" -> expiry = List.of(command.argument(i));
                case "EXAT" -> expiry = List.of(PXAT, Ascii.decimal(hold(1000 * number(command, ++i))));
                case "PXAT" -> expiry = List.of(PXAT, Ascii.decimal(hold(number(command, ++i))));
                default -> {}
            }
        }
        return new SourceCommand(
                command.database(),
                Stream.concat(Arrays.stream(command.arguments(), 0, end), expiry.stream())
                        .toArray(byte[][]::new));
    }

    private static SourceCommand holdRestore(SourceCommand command, long nowMs) {
        long ms = number(command, 2);
        boolean isAbsolute = IntStream.range(4, command.arguments().length)
                .anyMatch(i -> command.word(i).equals("ABSTTL"));
        long atMs = ms == 0 ? -1 : hold(isAbsolute ? ms : nowMs + ms);
        return SourceCommand.restore(command.database(), command.argument(1), atMs, command.argument(3));
    }

    private static long number(SourceCommand command, int index) {
        return Ascii.toLong(command.argument(index));
    }

    private static SourceCommand expire(SourceCommand command, long atMs) {
        return SourceCommand.of(command.database(), "PEXPIREAT", command.argument(1), Ascii.decimal(hold(atMs)));
    }

    private static SourceCommand set(SourceCommand command, int valueAt, long atMs) {
        byte[] value = command.argument(valueAt);
        return SourceCommand.of(command.database(), "SET", command.argument(1), value, PXAT, Ascii.decimal(hold(atMs)));
    }

    /** Gives all keys and fields of the target their true expiries. */
    static void release(TargetWriter writer, HeldFieldExpiries fields) throws UnfollowableException {
        TargetScan.databases(writer, (node, database, hasExpiries) -> {
            if (hasExpiries) {
                TargetScan.keys(node, null, keys -> releaseKeys(node, database, keys, writer));
            }
            if (fields.isUsed()) {
                TargetScan.keys(node, Ascii.bytes("hash"), hashes -> fields.release(node, database, hashes));
            }
        });
    }

    private static void releaseKeys(Jedis client, int database, List<byte[]> keys, TargetWriter writer)
            throws UnfollowableException {
        List<Response<Long>> expiries = new ArrayList<>();
        try (Pipeline pipeline = client.pipelined()) {
            keys.forEach(key -> expiries.add(pipeline.pexpireTime(key)));
        }
        for (int i = 0; i < keys.size(); i++) {
            long atMs = expiries.get(i).get() - SHIFT_MS;
            if (atMs >= 0 && atMs < MAX_HELD_MS) {
                writer.addIdempotent(SourceCommand.of(database, "PEXPIREAT", keys.get(i), Ascii.decimal(atMs)));
            }
        }
        writer.flushIfFull();
    }
}
