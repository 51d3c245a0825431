package dev.rondo.server.types.generic;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.datatype.MemberDecoder;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.types.list.ListValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the payload in the list of a staging key. It drops the pieces that it has read, so the value is never in
 * memory twice. Between two steps, a first element of another size than a piece records the progress. Each node gets
 * the same list from the same step. An instance serves one command.
 *
 * <p>The sender may add pieces of zeros after the payload. This <em>padding</em> holds the memory that the value will
 * take beyond its payload.
 */
final class StagedPayload implements RdbReader.Source {
    /** Decoders announce up to this multiple of the memory that they take. */
    private static final int OVERESTIMATE = 2;

    private static final int PIECE_BYTES = DumpPayload.PIECE_BYTES;
    private static final int HEADER_BYTES = 1 + Long.BYTES;
    private static final int PROGRESS_BYTES = HEADER_BYTES + 4 * Long.BYTES;

    private final Call call;
    private final ListValue pieces;
    private final long length;
    private final byte[] footer;
    private final byte[] header;
    private final RdbReader headerReader;
    private final @Nullable MemberDecoder<?> members;
    private long droppedBytes;
    private long checksum; // of the dropped bytes
    private long position;
    private long unreadMembers;
    private long creditBytes;

    /** Changes nothing yet. */
    StagedPayload(Call call, ListValue pieces, long length, byte[] footer) throws RdbFormatException {
        this.call = call;
        this.pieces = pieces;
        this.length = length;
        this.footer = footer;
        this.creditBytes = OVERESTIMATE * pieces.footprintBytes();
        byte[] first = pieces.get(0);
        this.header = Arrays.copyOf(first, HEADER_BYTES);
        if (first.length == PROGRESS_BYTES) {
            ByteBuffer progress = ByteBuffer.wrap(first).position(HEADER_BYTES);
            droppedBytes = progress.getLong();
            checksum = progress.getLong();
            position = progress.getLong();
            unreadMembers = progress.getLong();
        }
        this.headerReader = DumpPayload.prepare(new RdbReader(header, 0, HEADER_BYTES), footer, bytes -> {});
        this.members = call.keyspace().types().members(headerReader);
        require(0 <= droppedBytes && droppedBytes <= position && position <= length);
        require(position - droppedBytes <= PIECE_BYTES && paddingPieces() >= (hasBegun() ? 1 : 0));
    }

    private static void require(boolean isValid) throws RdbFormatException {
        if (!isValid) {
            throw new RdbFormatException("damaged or missing pieces");
        }
    }

    /** Null if the value must be read at once. */
    @Nullable MemberDecoder<?> members() {
        return members;
    }

    boolean hasBegun() {
        return position > 0;
    }

    private long paddingPieces() {
        return pieces.size() - 1 - (length - droppedBytes - 1) / PIECE_BYTES;
    }

    /** Reads the whole value. */
    Object readValue() throws RdbFormatException {
        pieces.removeLast(paddingPieces(), call.limits());
        RdbReader in = reader();
        return in.readValue(in.readByte(), call.keyspace().types());
    }

    /** Adds the members that begin before an offset to the value, and drops their share of the padding. */
    void readMembers(Value value, long offset) throws RdbFormatException {
        RdbReader in = reader();
        double share = offset >= length ? 1 : Math.max(0, offset - position) / (remaining() + 1.0);
        if (hasBegun()) {
            pieces.removeFirst(1, call.limits());
        } else {
            in.readBytes(headerReader.position());
            unreadMembers = in.readLength();
        }
        pieces.removeLast((long) Math.ceil(share * paddingPieces()), call.limits());
        for (; unreadMembers > 0 && length - in.remaining() < offset; unreadMembers--) {
            in.requireRoom(ObjectSize.MEMBER_BYTES);
            requireNonNull(members).readInto(value, in);
        }
        position = length - in.remaining(); // the reader is ahead only within the first piece
    }

    /** Must follow {@link #readMembers}, unless {@link #finish} does. */
    void saveProgress() {
        byte[] progress = Arrays.copyOf(header, PROGRESS_BYTES);
        ByteBuffer.wrap(progress)
                .position(HEADER_BYTES)
                .putLong(droppedBytes)
                .putLong(checksum)
                .putLong(position)
                .putLong(unreadMembers);
        pieces.addFirst(progress, call.limits());
    }

    /** Checks that the payload was whole and intact. */
    void finish() throws RdbFormatException {
        require(position == length && unreadMembers == 0);
        long all = Crc64.update(checksum, firstPiece(), 0, (int) (length - droppedBytes));
        if (!Arrays.equals(footer, DumpPayload.footer(DumpPayload.versionOf(footer), all))) {
            throw new CommandException("ERR DUMP payload version or checksum are wrong");
        }
    }

    private RdbReader reader() throws RdbFormatException {
        return DumpPayload.prepare(new RdbReader(this), footer, bytes -> {
            long covered = Math.min(bytes, creditBytes);
            creditBytes -= covered;
            call.memory().requireWorkingRoom(bytes - covered);
        });
    }

    private byte[] firstPiece() throws RdbFormatException {
        byte[] piece = pieces.get(0);
        require(piece.length == PIECE_BYTES);
        return piece;
    }

    @Override
    public long remaining() {
        return length - position;
    }

    @Override
    public int read(byte[] into, int from, int most) throws RdbFormatException {
        if (position - droppedBytes == PIECE_BYTES) {
            checksum = Crc64.update(checksum, firstPiece(), 0, PIECE_BYTES);
            pieces.removeFirst(1, call.limits());
            droppedBytes = position;
        }
        int at = (int) (position - droppedBytes);
        int count = (int) Math.min(remaining(), Math.min(most, PIECE_BYTES - at));
        System.arraycopy(firstPiece(), at, into, from, count);
        position += count;
        return count;
    }
}
