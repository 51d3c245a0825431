package dev.rondo.server.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/** Does for the fields of hashes what {@link HeldExpiries} does for keys. For one thread. */
final class HeldFieldExpiries {
    /** About 1900 years. Fields can't expire much later. */
    private static final long SHIFT_MS = 60_000_000_000_000L;
    /** The RDB types of hashes with expiring fields. */
    private static final Set<Integer> RDB_TYPES = Set.of(22, 23, 24, 25);

    private static final int PAGE = 100;
    private static final byte[] FIELDS = Ascii.bytes("FIELDS");

    private final TargetWriter target;
    private boolean isUsed;

    HeldFieldExpiries(TargetWriter target) {
        this.target = target;
    }

    /** Whether the target may have a field to release. */
    boolean isUsed() {
        return isUsed;
    }

    private long held(long atMs) {
        isUsed = true;
        return atMs < HeldExpiries.MAX_HELD_MS ? atMs + SHIFT_MS : Math.min(atMs, HashValue.MAX_EXPIRY_MS);
    }

    /** Changes a value of any type in place. */
    void holdValue(Object value) {
        if (value instanceof HashValue hash && hash.earliestExpiryMs() != Long.MAX_VALUE) {
            hash.forEach((field, content) -> {
                long atMs = hash.expiryOf(field);
                if (atMs != HashValue.NO_EXPIRY) {
                    hash.expireAt(field, held(atMs));
                }
            });
        }
    }

    /** Rewrites a command that gives fields an expiry. The sources send only absolute times. */
    SourceCommand hold(SourceCommand command) throws UnfollowableException {
        return switch (command.name()) {
            case "HPEXPIREAT" -> holdExpire(command.with(2, heldTime(command, 2, 1)));
            case "HSETEX" -> holdSet(command);
            case "RESTORE" -> command.with(3, holdPayload(command.argument(3)));
            default -> command;
        };
    }

    private byte[] heldTime(SourceCommand command, int index, long unitMs) {
        return Ascii.decimal(held(unitMs * Ascii.toLong(command.argument(index))));
    }

    /** Drops the conditions, since the command has succeeded. */
    private SourceCommand holdSet(SourceCommand command) {
        List<byte[]> words = Arrays.asList(command.arguments());
        List<byte[]> result = new ArrayList<>(words.subList(0, 2));
        for (int i = 2; i < words.size(); i++) {
            String option = command.word(i);
            switch (option) {
                case "NX", "XX", "FNX", "FXX" -> {}
                case "PXAT", "EXAT" ->
                    result.addAll(
                            List.of(Ascii.bytes("PXAT"), heldTime(command, ++i, option.equals("EXAT") ? 1000 : 1)));
                case "FIELDS" -> {
                    int end = i + 2 + 2 * (int) Ascii.toLong(words.get(i + 1));
                    result.addAll(words.subList(i, end));
                    i = end - 1;
                }
                default -> result.add(words.get(i));
            }
        }
        return new SourceCommand(command.database(), result.toArray(byte[][]::new));
    }

    /**
     * Keeps the conditions, since Valkey also sends the fields that have failed them. It allows XX with GT or LT, and
     * the target does not. So the target is asked which fields have an expiry.
     */
    private SourceCommand holdExpire(SourceCommand command) throws UnfollowableException {
        List<String> conditions = IntStream.range(3, command.arguments().length)
                .mapToObj(command::word)
                .takeWhile(word -> !word.equals("FIELDS"))
                .toList();
        if (conditions.size() < 2) {
            return command;
        }
        List<byte[]> words = Arrays.asList(command.arguments());
        List<byte[]> fields = words.subList(5 + conditions.size(), words.size());
        String condition =
                conditions.stream().filter(word -> !word.equals("XX")).findAny().orElse("XX");
        if (condition.equals("LT") && conditions.contains("XX")) {
            List<?> times = (List<?>) requireNonNull(target.read(
                    withFields(SourceCommand.of(command.database(), "HPEXPIRETIME", words.get(1)), fields)));
            fields = IntStream.range(0, times.size())
                    .filter(i -> (Long) times.get(i) >= 0)
                    .mapToObj(fields::get)
                    .toList();
        }
        return withFields(
                SourceCommand.of(command.database(), "HPEXPIREAT", words.get(1), words.get(2), Ascii.bytes(condition)),
                fields);
    }

    private static SourceCommand withFields(SourceCommand head, List<byte[]> fields) {
        List<byte[]> words = new ArrayList<>(Arrays.asList(head.arguments()));
        words.addAll(List.of(FIELDS, Ascii.decimal(fields.size())));
        words.addAll(fields);
        return new SourceCommand(head.database(), words.toArray(byte[][]::new));
    }

    private byte[] holdPayload(byte[] payload) throws UnfollowableException {
        if (!RDB_TYPES.contains((int) payload[0])) {
            return payload;
        }
        try {
            Object hash = DumpPayload.parse(payload, AllTypes.TYPES);
            holdValue(hash);
            return DumpPayload.of(hash);
        } catch (RdbFormatException e) {
            throw new UnfollowableException("the source has restored a damaged hash: " + e.getMessage());
        }
    }

    /** Gives the fields of some hashes their true expiries. Scans the hashes side by side, to save round trips. */
    void release(Jedis client, int database, List<byte[]> hashes) throws UnfollowableException {
        List<Scan> scans = hashes.stream()
                .map(key -> new Scan(key, ScanParams.SCAN_POINTER_START_BINARY))
                .toList();
        while (!scans.isEmpty()) {
            scans = releasePages(client, database, scans);
        }
    }

    private record Scan(byte[] key, byte[] cursor) {}

    private record Page(byte[] key, List<byte[]> fields, Response<List<Long>> times) {}

    /** Returns the scans that go on. */
    private List<Scan> releasePages(Jedis client, int database, List<Scan> scans) throws UnfollowableException {
        List<Scan> unfinished = new ArrayList<>();
        List<Page> pages = new ArrayList<>();
        try (Pipeline pipeline = client.pipelined()) {
            List<Response<ScanResult<byte[]>>> replies = scans.stream()
                    .map(scan -> pipeline.hscanNoValues(scan.key, scan.cursor, new ScanParams().count(PAGE)))
                    .toList();
            pipeline.sync();
            for (int i = 0; i < scans.size(); i++) {
                byte[] key = scans.get(i).key;
                ScanResult<byte[]> reply = replies.get(i).get();
                List<byte[]> fields = reply.getResult();
                if (!fields.isEmpty()) {
                    pages.add(new Page(key, fields, pipeline.hpexpireTime(key, fields.toArray(byte[][]::new))));
                }
                if (!reply.isCompleteIteration()) {
                    unfinished.add(new Scan(key, reply.getCursorAsBytes()));
                }
            }
        }
        for (Page page : pages) {
            for (int i = 0; i < page.fields.size(); i++) {
                long atMs = page.times.get().get(i) - SHIFT_MS;
                if (atMs >= 0 && atMs < HeldExpiries.MAX_HELD_MS) {
                    target.addIdempotent(withFields(
                            SourceCommand.of(database, "HPEXPIREAT", page.key, Ascii.decimal(atMs)),
                            page.fields.subList(i, i + 1)));
                }
            }
            target.flushIfFull();
        }
        return unfinished;
    }
}
