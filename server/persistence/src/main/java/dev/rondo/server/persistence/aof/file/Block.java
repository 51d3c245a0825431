package dev.rondo.server.persistence.aof.file;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands in the form of the AOF that are written together, with one {@link BlockHeader}. Reused; used by one thread
 * at a time.
 *
 * <p>Large arguments are not copied, because that would hold up everyone who waits to append. So their arrays must not
 * change.
 */
final class Block {
    /** A block is full when it has copied this many bytes. */
    private static final int FULL_COPIED_BYTES = 192 * 1024;
    /** A block is also full at this size, which includes the arguments that are not copied. */
    private static final int FULL_BYTES = 4 << 20;

    private static final int CHUNK_BYTES = 256 * 1024;
    /** Minimum length of the arguments that are not copied. */
    private static final int LARGE_BYTES = ChunkPool.LARGE_CHUNK_BYTES;

    private static final byte[] SELECT = Ascii.bytes("SELECT");
    private static final byte[][] MULTI = {Ascii.bytes("MULTI")};
    private static final byte[][] EXEC = {Ascii.bytes("EXEC")};
    private static final byte[] NOTE = Ascii.bytes(SlotAnnotation.PREFIX);

    private static final int MAX_LINE_BYTES = 1 + Ascii.MAX_LONG_DIGITS + 2;
    /** Where the commands begin in the first array. The bytes before are for the header. */
    private static final int START = BlockHeader.MAX_BYTES;

    /** The bytes {@code array[from..to)}. */
    private record Segment(byte[] array, int from, int to) {
        int length() {
            return to - from;
        }
    }

    private final byte[] first = new byte[CHUNK_BYTES]; // the header gets the place before the first segment
    private byte @Nullable [] second; // reused, so that a block that outgrows the first chunk makes no garbage
    private final List<Segment> segments = new ArrayList<>();
    private long segmentBytes;
    private long sharedBytes; // of the arguments that are not copied
    private byte[] chunk = first;
    private int from = START; // the bytes chunk[from..at) are not in a segment yet
    private int at = START;
    private long complete;

    private long end;
    private @Nullable AofFile next;
    private @Nullable Throwable loss;

    /** Size in bytes of the complete units. A unit is a command or a transaction. */
    long size() {
        return complete;
    }

    /** Whether the next unit should go to another block. */
    boolean isFull() {
        return complete - sharedBytes >= FULL_COPIED_BYTES || complete >= FULL_BYTES;
    }

    /** Whether nobody has to do anything for this block. */
    boolean isIdle() {
        return complete == 0 && next == null && loss == null;
    }

    /**
     * Adds a unit. Only complete units are written, so an exception leaves the block valid.
     *
     * @param database the database that is selected before the unit
     * @return the database that is selected after it
     */
    int add(AofUnit unit, int database) {
        int selected = database;
        AofUnit.Note note = unit.note();
        if (note != null) {
            note(note);
        }
        boolean isTransaction = unit.size() > 1 || unit.size() == 1 && unit.version(0) != 0;
        if (isTransaction) {
            add(MULTI);
        }
        for (int i = 0; i < unit.size(); i++) {
            int next = unit.database(i);
            if (next != selected) {
                add(new byte[][] {SELECT, Ascii.decimal(next)});
                selected = next;
            }
            if (unit.version(i) != 0) {
                version(unit.version(i));
            }
            add(unit.command(i), unit.borrowed());
        }
        if (isTransaction) {
            add(EXEC);
        }
        completeUnit();
        return selected;
    }

    private void add(byte[][] command) {
        add(command, BorrowedValue.NONE);
    }

    private void add(byte[][] command, BorrowedValue borrowed) {
        line('*', command.length);
        for (byte[] argument : command) {
            line('$', borrowed.lengthOf(argument));
            if (argument != null) {
                addBytes(argument);
            } else if (borrowed.bytes() instanceof ChunkedString string && string.isLarge()) {
                string.sharePieces().forEach(this::addBytes);
            } else {
                borrowed.bytes().forEachRun(this::copy);
            }
            ensure(2);
            lineBreak();
        }
    }

    private void addBytes(byte[] bytes) {
        if (bytes.length >= LARGE_BYTES) {
            closeSegment();
            add(new Segment(bytes, 0, bytes.length));
            sharedBytes += bytes.length;
        } else {
            copy(bytes, 0, bytes.length);
        }
    }

    private void copy(byte[] array, int offset, int count) {
        for (int done = 0; done < count; ) {
            ensure(1);
            int piece = Math.min(count - done, chunk.length - at);
            System.arraycopy(array, offset + done, chunk, at, piece);
            at += piece;
            done += piece;
        }
    }

    /** Adds a note to the unit, before its commands. */
    private void note(AofUnit.Note note) {
        String term = note.term() == null ? "" : " " + note.term();
        ensure(NOTE.length + 4 * (Ascii.MAX_LONG_DIGITS + 1) + term.length() + 2);
        System.arraycopy(NOTE, 0, chunk, at, NOTE.length);
        at = Ascii.write(note.slot(), chunk, at + NOTE.length);
        number(note.sequence());
        number(note.version());
        number(note.nowMs());
        for (int i = 0; i < term.length(); i++) {
            chunk[at++] = (byte) term.charAt(i);
        }
        lineBreak();
    }

    private void number(long number) {
        chunk[at++] = ' ';
        at = Ascii.write(number, chunk, at);
    }

    /** Adds a comment with the version of the next command. */
    private void version(long version) {
        ensure(UnitParser.VERSION.length() + MAX_LINE_BYTES);
        for (int i = 0; i < UnitParser.VERSION.length(); i++) {
            chunk[at++] = (byte) UnitParser.VERSION.charAt(i);
        }
        at = Ascii.write(version, chunk, at);
        lineBreak();
    }

    private void line(char type, long number) {
        ensure(MAX_LINE_BYTES);
        chunk[at++] = (byte) type;
        at = Ascii.write(number, chunk, at);
        lineBreak();
    }

    private void lineBreak() {
        chunk[at++] = '\r';
        chunk[at++] = '\n';
    }

    @SuppressWarnings("ReferenceEquality")
    private void ensure(int bytes) {
        if (chunk.length - at < bytes) {
            second = second == null ? new byte[CHUNK_BYTES] : second;
            byte[] added = chunk == first ? second : new byte[CHUNK_BYTES];
            closeSegment();
            chunk = added;
            from = 0;
            at = 0;
        }
    }

    private void closeSegment() {
        if (at > from) {
            add(new Segment(chunk, from, at));
            from = at;
        }
    }

    private void add(Segment segment) {
        segments.add(segment);
        segmentBytes += segment.length();
    }

    private void completeUnit() {
        complete = segmentBytes + at - from;
    }

    /** Sets the AOF position after the block. */
    void end(long newEnd) {
        end = newEnd;
    }

    /** The AOF position after the block. */
    long end() {
        return end;
    }

    /** Sets the file in which the AOF continues after this block. */
    void next(AofFile file) {
        next = file;
    }

    @Nullable AofFile next() {
        return next;
    }

    /** Notes that the last unit could not be added. */
    void lose(Throwable cause) {
        loss = cause;
    }

    /** Why the last unit is missing; null if none is. */
    @Nullable Throwable loss() {
        return loss;
    }

    /**
     * Writes the header and the complete units, and returns the number of written bytes. Can be repeated after an
     * error.
     *
     * @param offset size of the file
     * @param unsynced number of bytes at the end of the file that are perhaps not on disk
     */
    long writeTo(AofFile file, long offset, long unsynced) throws IOException {
        closeSegment();
        removeIncomplete();
        long checksum = 0;
        for (Segment each : segments) {
            checksum = Crc64.update(checksum, each.array, each.from, each.to);
        }
        byte[] header = Ascii.bytes(new BlockHeader(checksum, complete, unsynced).line(offset));
        int start = START - header.length;
        System.arraycopy(header, 0, first, start, header.length);
        int firstEnd = segments.isEmpty() ? START : segments.get(0).to;
        write(file, first, start, firstEnd);
        for (int i = 1; i < segments.size(); i++) {
            Segment each = segments.get(i);
            write(file, each.array, each.from, each.to);
        }
        return header.length + complete;
    }

    private void removeIncomplete() {
        while (segmentBytes > complete) {
            Segment last = segments.removeLast();
            segmentBytes -= last.length();
            int kept = (int) Math.max(0, complete - segmentBytes);
            if (kept > 0) {
                add(new Segment(last.array, last.from, last.from + kept));
            }
        }
    }

    /**
     * Writes {@code array[from..to)}, in as many steps as the file needs. A step is never larger than a chunk, because
     * the JDK copies its bytes to memory that the thread keeps.
     */
    static void write(AofFile file, byte[] array, int from, int to) throws IOException {
        for (int at = from; at < to; ) {
            int count = file.write(ByteBuffer.wrap(array, at, Math.min(to - at, CHUNK_BYTES)));
            if (count <= 0) {
                throw new IOException("nothing was written");
            }
            at += count;
        }
    }

    /** Removes the commands. */
    void clearCommands() {
        segments.clear();
        segmentBytes = 0;
        sharedBytes = 0;
        chunk = first;
        from = START;
        at = from;
        complete = 0;
    }

    /** Removes everything, so that the block can be used again. */
    void clear() {
        clearCommands();
        next = null;
        loss = null;
        end = 0;
    }
}
