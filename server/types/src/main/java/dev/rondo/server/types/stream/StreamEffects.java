package dev.rondo.server.types.stream;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the effects of commands that add or remove entries. A server accepts them from any client. Pure functions. */
public final class StreamEffects {
    /** Maximum number of entries in one effect. */
    static final int MAX_IDS = 1024;

    /** The longest text of an id. */
    static final int MAX_ID_BYTES = 41;

    private static final byte[] XADD = Ascii.bytes("XADD");
    private static final byte[] XTRIM = Ascii.bytes("XTRIM");
    private static final byte[] XDEL = Ascii.bytes("XDEL");
    private static final byte[] XACK = Ascii.bytes("XACK");
    private static final byte[] XIDMPRECORD = Ascii.bytes("XIDMPRECORD");
    private static final byte[] MAXLEN = Ascii.bytes("MAXLEN");
    private static final byte[] MINID = Ascii.bytes("MINID");

    private StreamEffects() {}

    /**
     * Converts a command of a Redis's replication stream into commands that a client may send. Only a replica accepts
     * LIMIT in an exact trim, or IDMP with an id.
     *
     * @throws CommandException if an XADD or XTRIM is malformed
     */
    public static List<byte[][]> forClient(byte[][] command) {
        boolean adds = Arguments.is(command[0], "xadd");
        if (!adds && !Arguments.is(command[0], "xtrim")) {
            return Collections.singletonList(command);
        }
        StreamTrimOptions options = StreamTrimOptions.ofEffect(command, adds);
        List<byte[][]> commands = new ArrayList<>();
        if (adds) {
            if (options.id() == null) { // Redis passes a duplicate on as the client has sent it
                return options.message() == null ? Collections.singletonList(command) : List.of();
            }
            commands.add(add(command, options.idAt(), options.id(), null));
            if (options.message() != null) {
                commands.add(record(command[1], options.message(), options.id()));
            }
        }
        if (options.trim() != null) {
            commands.add(trim(command[1], options.trim()));
        }
        return List.copyOf(commands);
    }

    /** An XADD with the key and the fields of a request. */
    static byte[][] add(byte[][] request, int idAt, StreamId id, @Nullable StreamTrim trim) {
        List<byte[]> words = begin(XADD, request[1], trim);
        words.add(id.toBytes());
        words.addAll(Arrays.asList(request).subList(idAt + 1, request.length));
        return words.toArray(byte[][]::new);
    }

    static byte[][] trim(byte[] key, StreamTrim trim) {
        return begin(XTRIM, key, trim).toArray(byte[][]::new);
    }

    private static List<byte[]> begin(byte[] command, byte[] key, @Nullable StreamTrim trim) {
        List<byte[]> words = new ArrayList<>();
        words.add(command);
        words.add(key);
        if (trim != null) {
            words.add(trim.minId() == null ? MAXLEN : MINID);
            words.add(
                    trim.minId() == null
                            ? Ascii.decimal(trim.maxEntries())
                            : trim.minId().toBytes());
            if (trim.policy() != DeletePolicy.KEEPREF) {
                words.add(Ascii.bytes(trim.policy().name()));
            }
        }
        return words;
    }

    static byte[][] record(byte[] key, IdempotentId message, StreamId id) {
        return new byte[][] {
            XIDMPRECORD, key, Ascii.bytes(message.producer()), Ascii.bytes(message.name()), id.toBytes()
        };
    }

    static byte[][] configure(byte[] key, int seconds, int messages) {
        return new byte[][] {
            Ascii.bytes("XCFGSET"),
            key,
            Ascii.bytes("IDMP-DURATION"),
            Ascii.decimal(seconds),
            Ascii.bytes("IDMP-MAXSIZE"),
            Ascii.decimal(messages)
        };
    }

    static List<byte[][]> delete(byte[] key, List<StreamId> ids) {
        return withIds(ids, XDEL, key);
    }

    static List<byte[][]> acknowledge(byte[] key, StreamGroup group, List<StreamId> ids) {
        return withIds(ids, XACK, key, group.name());
    }

    /** The number of effects that {@link #delete} or {@link #acknowledge} makes. */
    static long countFor(long ids) {
        return Math.ceilDiv(ids, MAX_IDS);
    }

    private static List<byte[][]> withIds(List<StreamId> ids, byte[]... head) {
        List<byte[][]> effects = new ArrayList<>();
        for (int from = 0; from < ids.size(); from += MAX_IDS) {
            List<byte[]> words = new ArrayList<>(Arrays.asList(head));
            ids.subList(from, Math.min(ids.size(), from + MAX_IDS)).forEach(id -> words.add(id.toBytes()));
            effects.add(words.toArray(byte[][]::new));
        }
        return effects;
    }
}
