package dev.rondo.server.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.datatype.PieceReader;
import dev.rondo.server.datatype.PieceWriter;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.datatype.ValueHash;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyReader;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs the commands of some types without a server. After each write it checks what the seam asks of every type:
 *
 * <ul>
 *   <li>The effects give a replica the same keys, also if it has loaded their values from a file.
 *   <li>The value passes through DUMP unchanged.
 *   <li>A snapshot and a full sync that began before the write still get the old value.
 * </ul>
 *
 * <p>Replies are text: {@code +OK -ERR 12 'bulk' nil [1, 2]}, and in RESP3 also {@code {'a': 1} ,1.5 #t}. Arguments and
 * replies are in UTF-8. The key "string" exists, and has a string.
 */
public final class CommandTester {
    /** An error, as {@link #reply} returns it. */
    public record Err(String text) {}

    private static final int PIECE_BYTES = 1000;

    private final CommandTable table;
    private final DataTypes types;
    private final List<byte[][]> effects = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final Node primary;
    private final Node replica;
    private boolean isResp3;
    private boolean isChecked = true;
    private long nowMs = 1;

    /** Runs the commands of these types. */
    public CommandTester(TypeDefinition<?>... definitions) {
        this(
                new CommandTable(Stream.of(definitions)
                        .flatMap(type -> type.commands().stream())
                        .toList()),
                new DataTypes(List.of(definitions)));
    }

    public CommandTester(CommandTable table, DataTypes types) {
        this.table = table;
        this.types = types;
        primary = new Node(1);
        replica = new Node(2);
        put("string", Ascii.bytes("text"));
    }

    /** Chooses the protocol of later replies. */
    public void resp3(boolean yes) {
        isResp3 = yes;
    }

    /** Sets the time of later commands. It stands still. */
    public void nowMs(long unixMs) {
        nowMs = unixMs;
    }

    /** Turns the checks off or on. Each takes time in proportion to the size of the value. */
    public void checked(boolean yes) {
        isChecked = yes;
    }

    /** The memory accounting of the primary. */
    public NodeMemory memory() {
        return primary.call.databases().memory();
    }

    /** Runs a command that has a blank between its arguments. */
    public String run(String line) {
        return call(line.split(" ", -1));
    }

    public String call(String... words) {
        return text(new ReplyReader(
                raw(Stream.of(words).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new))));
    }

    /**
     * Runs a command. Returns a {@link String}, {@link Long}, {@link Double}, {@link List}, {@link Map} or {@link Err}.
     * Each character of the arguments and of the reply is one byte.
     */
    public @Nullable Object reply(String... words) {
        return object(new ReplyReader(raw(Stream.of(words).map(Ascii::bytes).toArray(byte[][]::new))));
    }

    /** Runs a command, and returns its reply in RESP. */
    public byte[] raw(byte[]... arguments) {
        CommandSpec spec = Objects.requireNonNull(table.named(arguments), "unknown command");
        if (!spec.acceptsArity(arguments.length)) {
            return Ascii.bytes("-ERR wrong number of arguments for '" + spec.fullName() + "' command\r\n");
        }
        effects.clear();
        events.clear();
        List<Executable> checks = new ArrayList<>();
        if (isChecked) {
            spec.keysOrNone(arguments).forEach(key -> checks.add(checkAfterChange(key)));
            checks.add(() -> assertEquals(primary.digests(), replica.digests(), "all keys of the replica"));
        }
        ReplyWriter reply = primary.run(arguments);
        for (byte[][] effect : effects) {
            assertNull(replica.run(effect).lastError(), "the reply to an effect");
        }
        assertAll(spec.fullName(), checks);
        return reply.toByteArray();
    }

    /** The effects of the last command, with a blank between their arguments. */
    public List<String> effects() {
        return effects.stream()
                .map(effect ->
                        Stream.of(effect).map(word -> new String(word, UTF_8)).collect(Collectors.joining(" ")))
                .toList();
    }

    /** The names of the keyspace events of the last command. */
    public List<String> events() {
        return List.copyOf(events);
    }

    /** The value of a key at the primary, or null. */
    public Object value(String key) {
        return primary.value(key.getBytes(UTF_8));
    }

    /** Stores a value at the primary, and a copy at the replica. */
    public void put(String key, Object value) {
        replica.locked(call -> call.keys().set(key.getBytes(UTF_8), DataType.copy(value)));
        primary.locked(call -> call.keys().set(key.getBytes(UTF_8), value));
    }

    private Executable checkAfterChange(byte[] key) {
        Executable ofOldValue = primary.value(key) instanceof Value old ? checkOfCopies(old) : () -> {};
        return () -> {
            ofOldValue.execute();
            Object value = primary.value(key);
            long digest = ValueHash.of(value);
            assertEquals(digest, ValueHash.of(replica.value(key)), "the replica");
            if (value != null) {
                Object loaded = DumpPayload.parse(DumpPayload.of(value), types);
                assertEquals(digest, ValueHash.of(loaded), "DUMP and RESTORE");
                if (digest % 2 == 0) {
                    replica.locked(call -> call.keys().set(key, loaded));
                }
            }
        };
    }

    private Executable checkOfCopies(Value value) {
        long digest = ValueHash.of(value);
        Value copy = value.copy();
        PieceWriter pieces = new PieceWriter(value);
        pieces.detach();
        return () -> {
            assertEquals(digest, ValueHash.of(throughSnapshot(copy)), "a snapshot");
            assertEquals(digest, ValueHash.of(throughFullSync(pieces)), "a full sync");
        };
    }

    private Object throughSnapshot(Value copy) throws RdbFormatException {
        RdbWriter file = new RdbWriter();
        file.writeValue(copy);
        return new RdbReader(file.array(), 0, file.size()).readValue(copy.rdbType(), types);
    }

    private Object throughFullSync(PieceWriter pieces) throws RdbFormatException {
        PieceReader reader = new PieceReader(types);
        for (boolean hasMore = true; hasMore; ) {
            RdbWriter piece = RdbWriter.uncompressed();
            hasMore = pieces.writeNext(piece, PIECE_BYTES);
            reader.add(piece.toByteArray());
        }
        return reader.finish();
    }

    private static String text(ReplyReader reply) {
        char type = reply.peekType();
        String line = new String(reply.readLine(), UTF_8);
        if (isNil(type, line)) {
            return "nil";
        }
        return switch (type) {
            case ':' -> line;
            case '$' -> "'" + new String(reply.readContent(Integer.parseInt(line)), UTF_8) + "'";
            case '*', '~' -> "[" + joined(line, () -> text(reply)) + "]";
            case '%' -> "{" + joined(line, () -> text(reply) + ": " + text(reply)) + "}";
            default -> type + line;
        };
    }

    private static @Nullable Object object(ReplyReader reply) {
        char type = reply.peekType();
        String line = Ascii.string(reply.readLine());
        if (isNil(type, line)) {
            return null;
        }
        return switch (type) {
            case '+' -> line;
            case '-' -> new Err(line);
            case ':' -> Long.valueOf(line);
            case ',' -> Double.valueOf(line);
            case '$' -> Ascii.string(reply.readContent(Integer.parseInt(line)));
            case '*', '~' ->
                IntStream.range(0, Integer.parseInt(line))
                        .mapToObj(i -> object(reply))
                        .toList();
            case '%' -> {
                Map<Object, Object> map = new LinkedHashMap<>();
                IntStream.range(0, Integer.parseInt(line)).forEach(i -> map.put(object(reply), object(reply)));
                yield map;
            }
            default -> throw new AssertionError("a reply of the type " + type);
        };
    }

    private static boolean isNil(char type, String line) {
        return type == '_' || line.equals("-1") && (type == '$' || type == '*');
    }

    private static String joined(String count, Supplier<String> element) {
        return Stream.generate(element).limit(Integer.parseInt(count)).collect(Collectors.joining(", "));
    }

    /** Keeps all keys in one slot. */
    private final class Node implements KeyspaceEvents.Channels {
        private final Call call;

        Node(long seed) {
            KeyspaceEvents publisher = new KeyspaceEvents(this);
            publisher.choose("KAa");
            CommitPath path = (made, atMs) ->
                    IntStream.range(0, made.size()).mapToObj(made::command).forEach(effects::add);
            Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, types);
            call = new Call(
                    databases,
                    path,
                    new CommandStats(table.size()).newShard(),
                    new SplittableRandom(seed),
                    publisher,
                    true);
        }

        <T> T locked(Function<Call, T> action) {
            Slot slot = call.keyspace().slot(0);
            ReplyWriter reply = new ReplyWriter();
            reply.resp3(isResp3 && this == primary);
            slot.lock();
            try {
                if (this == primary) {
                    call.begin(null, call.keyspace(), reply, nowMs);
                    call.locked(slot, slot);
                } else {
                    call.beginApplying(slot, 1, reply, nowMs);
                }
                return action.apply(call);
            } finally {
                slot.unlock();
            }
        }

        Object value(byte[] key) {
            return locked(on ->
                    on.keys().peek(key) == null ? null : on.keys().peek(key).value());
        }

        Map<String, Long> digests() {
            Map<String, Long> all = new TreeMap<>();
            return locked(on -> {
                on.keyspace().slot(0).forEach(entry -> all.put(Ascii.string(entry.key()), ValueHash.of(entry.value())));
                return all;
            });
        }

        ReplyWriter run(byte[][] arguments) {
            return locked(on -> {
                on.command(table.named(arguments), arguments);
                try {
                    on.run(on.spec().body());
                } catch (CommandException e) {
                    on.reply().truncate(0);
                    on.reply().error(e.getMessage());
                }
                on.effects().collect();
                on.commit();
                return on.reply();
            });
        }

        @Override
        public boolean hasNoSubscribers() {
            return false;
        }

        @Override
        public int deliver(byte[] channel, byte[] message) {
            events.add(Ascii.string(message));
            return 1;
        }
    }
}
