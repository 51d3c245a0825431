package dev.rondo.server.psync;

import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbValue;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;

/**
 * The requests that restore one large key: RONDO STAGE for the pieces of its payload, RONDO BUILD, RONDO RESTORE, and
 * the removal of the scratch keys. They have the slot of the key, and each may be repeated. For one thread.
 *
 * <p>Zeros follow the payload until the pieces are as large as the value will be. So every limit of memory, on every
 * node, acts before the value is built.
 */
public final class StagedRestore {
    /** A key that takes more memory goes in pieces. */
    public static final int MAX_WHOLE_BYTES = 4 << 20;

    private static final int PIECES_PER_REQUEST = 32;
    private static final int BUILT_PER_REQUEST_BYTES = 512 << 10;

    private final int database;
    private final byte[] key;
    private final byte[] staging;
    private final byte[] partial;
    private final Consumer<SourceCommand> target;
    private final List<byte[]> unsent = new ArrayList<>();
    private ByteBuffer piece = ByteBuffer.allocate(0); // the last one of unsent
    private long sentPieces;
    private long length;
    private long checksum;
    private int version;

    /**
     * @param sender a part of the staging key's name. The next attempt of a sender replaces what the last one has left
     * @param target runs a request, or throws
     */
    public StagedRestore(String sender, int database, byte[] key, Consumer<SourceCommand> target) {
        this.database = database;
        this.key = key;
        this.target = target;
        int slot = KeySlot.of(key);
        int tag = 0;
        while (KeySlot.of(Ascii.decimal(tag)) != slot) {
            tag++;
        }
        String digest = StringValue.digest(StringBytes.of(key));
        this.staging = Ascii.bytes("{" + tag + "}rondo-" + sender + "-" + digest);
        this.partial = Ascii.bytes(Ascii.string(staging) + "-partial");
    }

    public static boolean isNeededFor(byte[] key, Object value) {
        return Footprint.of(key, value) > MAX_WHOLE_BYTES;
    }

    /** Whether one of these requests fails on a server that has lost the pieces before it. */
    public static boolean needsEarlierPieces(SourceCommand request) {
        return request.name().equals("RONDO") && !request.word(3).equals("0");
    }

    /** Sends the pieces of a value. Compresses them only if they would take more memory than the value. */
    public void stage(Object value) {
        long memoryBytes = Footprint.of(key, value);
        long[] plainBytes = {0};
        encode(value, false, (bytes, count) -> plainBytes[0] += count);
        int type = value instanceof RdbValue collection ? collection.rdbType() : RdbReader.TYPE_STRING;
        write(new byte[] {(byte) type}, 1);
        encode(value, plainBytes[0] > memoryBytes, this::write);
        end(RdbWriter.versionOf(type), memoryBytes);
    }

    private static void encode(Object value, boolean compresses, ObjIntConsumer<byte[]> sink) {
        RdbWriter out = new RdbWriter(Dialect.RONDO, compresses);
        RdbWriter.Drain drain = () -> {
            sink.accept(out.array(), out.size());
            out.reset();
        };
        try {
            out.writeThrough(drain, () -> out.writeValue(value));
            drain.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends the pieces of a value in an RDB file, and does not decode it. */
    void stage(RdbFileReader.EncodedKey encoded, long encodedBytes, long memoryBytes) throws RdbFormatException {
        write(new byte[] {(byte) encoded.type()}, 1);
        for (long left = encodedBytes; left > 0; left -= DumpPayload.PIECE_BYTES) {
            byte[] bytes = encoded.in().readBytes(Math.min(left, DumpPayload.PIECE_BYTES));
            write(bytes, bytes.length);
        }
        end(encoded.version(), memoryBytes);
    }

    private void write(byte[] bytes, int count) {
        checksum = Crc64.update(checksum, bytes, 0, count);
        length += count;
        for (int at = 0; at < count; ) {
            if (!piece.hasRemaining()) {
                addPiece();
            }
            int part = Math.min(count - at, piece.remaining());
            piece.put(bytes, at, part);
            at += part;
        }
    }

    private void end(int rdbVersion, long memoryBytes) {
        version = rdbVersion;
        while ((sentPieces + unsent.size()) * DumpPayload.PIECE_BYTES < memoryBytes) {
            addPiece();
        }
        send();
        for (long offset = BUILT_PER_REQUEST_BYTES; offset < length; offset += BUILT_PER_REQUEST_BYTES) {
            target.accept(SourceCommand.of(
                    database,
                    "RONDO",
                    Ascii.bytes("BUILD"),
                    staging,
                    partial,
                    Ascii.decimal(length),
                    DumpPayload.footer(version, checksum),
                    Ascii.decimal(offset)));
        }
    }

    private void addPiece() {
        if (unsent.size() == PIECES_PER_REQUEST) {
            send();
        }
        byte[] bytes = new byte[DumpPayload.PIECE_BYTES];
        unsent.add(bytes);
        piece = ByteBuffer.wrap(bytes);
    }

    private void send() {
        if (sentPieces == 0) {
            target.accept(cleanUp());
        }
        Stream<byte[]> head = Stream.of(Ascii.bytes("STAGE"), staging, Ascii.decimal(sentPieces));
        target.accept(SourceCommand.of(
                database, "RONDO", Stream.concat(head, unsent.stream()).toArray(byte[][]::new)));
        sentPieces += unsent.size();
        unsent.clear();
    }

    /**
     * The request that gives the key the staged value.
     *
     * @param expireAtMs Unix time in milliseconds, or a negative number for none
     */
    public SourceCommand restore(long expireAtMs, boolean replaces) {
        return SourceCommand.of(
                database,
                "RONDO",
                Ascii.bytes("RESTORE"),
                staging,
                partial,
                key,
                Ascii.decimal(length),
                DumpPayload.footer(version, checksum),
                Ascii.decimal(Math.max(0, expireAtMs)),
                Ascii.bytes(replaces ? "REPLACE" : "NX"));
    }

    /** The last request. Without it, the scratch keys expire. */
    public SourceCommand cleanUp() {
        return SourceCommand.of(database, "DEL", staging, partial);
    }
}
