package dev.rondo.server.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes replies in RESP2 or RESP3 into one growing array. A command writes logical types ("a map of two fields"), and
 * the writer encodes them for the client's protocol. Confined to one thread at a time.
 *
 * <p>A {@linkplain #referring referring} writer keeps references to large strings instead of copies. So a large value
 * takes no extra memory, even if many clients get it. The arrays of these strings must never change. Sizes and
 * positions count them as if they were copied.
 *
 * <p>A writer with a {@linkplain #budget budget} leaves out what it gets no memory for, and is then {@linkplain #isCut
 * cut}. It throws nothing, because a command may be in the middle of a change.
 *
 * @see <a href="https://redis.io/docs/latest/develop/reference/protocol-spec/">RESP specification</a>
 */
public final class ReplyWriter {
    /** Maximum buffer size that {@link #reset} keeps after a large reply. */
    private static final int KEPT_BYTES = MemoryBudget.UNRESERVED_BYTES;
    /** Minimum length of the strings that a referring writer does not copy: 64 KB with the header of the array. */
    public static final int LARGE_BYTES = 64 * 1024 - 16;

    /** A string that was not copied, its index in the buffer, and the total length of the strings before it. */
    private record Reference(byte[] bytes, int index, int before) {
        int position() {
            return index + before;
        }
    }

    private static final int MAX_BYTES = Integer.MAX_VALUE - 16;
    /** Room for a header and the line end after a bulk string. */
    private static final int MAX_FRAME_BYTES = 32;

    private static final int NOT_CUT = Integer.MAX_VALUE;
    private static final String TOO_LARGE = "reply larger than 2 GB";
    private static final byte[] NOTHING = {};
    private static final byte[] OK = Ascii.bytes("+OK\r\n");
    private static final byte[] QUEUED = Ascii.bytes("+QUEUED\r\n");
    private static final byte[] NULL_BULK = Ascii.bytes("$-1\r\n");
    private static final byte[] NULL_ARRAY = Ascii.bytes("*-1\r\n");
    private static final byte[] NULL_RESP3 = Ascii.bytes("_\r\n");
    private static final byte[] TRUE = Ascii.bytes("#t\r\n");
    private static final byte[] FALSE = Ascii.bytes("#f\r\n");

    private byte[] buffer;
    private int size;
    private final boolean refers;
    private final List<Reference> references = new ArrayList<>(0);
    private int referredBytes;
    private boolean resp3;
    private @Nullable String lastError;
    private boolean hasError;
    private @Nullable BufferReservation reservation; // null without a budget
    private int cutAt = NOT_CUT; // the first position at which something was left out

    public ReplyWriter() {
        this(16 * 1024);
    }

    public ReplyWriter(int initialBytes) {
        this(initialBytes, false);
    }

    private ReplyWriter(int initialBytes, boolean refers) {
        this.buffer = new byte[initialBytes];
        this.refers = refers;
    }

    /** Creates a writer that refers to large strings. Its output is available as {@link #pieces}. */
    public static ReplyWriter referring(int initialBytes) {
        return new ReplyWriter(initialBytes, true);
    }

    public boolean isReferring() {
        return refers;
    }

    /** Limits the memory of the output. Only the first budget counts. {@link #reset} must then follow each use. */
    public void budget(@Nullable MemoryBudget budget) {
        if (reservation == null && budget != null) {
            reservation = new BufferReservation(budget);
        }
    }

    /** Whether a part of the output is missing for lack of memory. Such output must not be sent. */
    public boolean isCut() {
        return cutAt != NOT_CUT;
    }

    /**
     * If the output is cut, replaces the reply at {@code start} with an error. All output before that position must be
     * whole. The output stays cut if there is no room for the error, which can happen only behind much output.
     */
    public void replaceIfCut(int start, String error) {
        if (isCut()) {
            truncate(start);
            cutAt = NOT_CUT;
            shrink();
            error(error);
        }
    }

    /** Sets the protocol of everything that is written from now on. */
    public void resp3(boolean yes) {
        resp3 = yes;
    }

    public boolean isResp3() {
        return resp3;
    }

    /**
     * The output as {@code array()[0..size())}. Valid until the next write, and only if there are no
     * {@linkplain #hasReferences references}.
     */
    public byte[] array() {
        return buffer;
    }

    public int size() {
        return size + referredBytes;
    }

    /** The bytes in the writer's own memory: all except the strings that it refers to. */
    public int copiedBytes() {
        return size;
    }

    /** Whether the output contains references to strings. */
    public boolean hasReferences() {
        return referredBytes > 0;
    }

    /** Converts a position in the output, which must not be inside a referenced string, to an index of the buffer. */
    private int index(int position) {
        for (int i = references.size() - 1; i >= 0; i--) {
            Reference each = references.get(i);
            if (each.position() < position) {
                return position - each.before - each.bytes.length;
            }
        }
        return position;
    }

    /** Whether the output behind a position starts with these bytes. The position must be the start of a reply. */
    public boolean continuesWith(int position, byte[] start) {
        int from = index(position);
        return size - from >= start.length && Arrays.equals(buffer, from, from + start.length, start, 0, start.length);
    }

    /** The error that begins at a position, without its leading '-'; null if no reply or another one begins there. */
    public @Nullable String errorAt(int position) {
        int from = index(position);
        if (from >= size || buffer[from] != '-') {
            return null;
        }
        int end = from;
        while (end < size && buffer[end] != '\r') {
            end++;
        }
        return new String(buffer, from + 1, end - from - 1, StandardCharsets.ISO_8859_1);
    }

    /** Discards everything after the position {@code newSize}. */
    public void truncate(int newSize) {
        if (newSize < cutAt) {
            cutAt = NOT_CUT;
        }
        size = index(newSize);
        while (!references.isEmpty() && references.getLast().position() >= newSize) {
            referredBytes -= references.removeLast().bytes.length;
        }
    }

    /** Discards the whole output, and frees the memory of an unusually large one. */
    public void reset() {
        size = 0;
        if (referredBytes > 0) {
            references.clear();
            referredBytes = 0;
        }
        cutAt = NOT_CUT;
        shrink();
    }

    /** Gives up a large buffer and its reservation, unless the output needs them. */
    private void shrink() {
        if (size > KEPT_BYTES) {
            return;
        }
        if (reservation != null) {
            reservation.resize(0);
        }
        if (buffer.length > KEPT_BYTES) {
            if (size == 0) {
                buffer = NOTHING; // first, since there may be no room for both buffers
            }
            buffer = Arrays.copyOf(buffer, KEPT_BYTES);
        }
    }

    /** A copy of the output. */
    public byte[] toByteArray() {
        assert !isCut();
        byte[] all = Arrays.copyOf(buffer, size());
        int end = size; // the buffer up to here is still to be copied
        for (int i = references.size() - 1; i >= 0; i--) {
            Reference each = references.get(i);
            int behind = each.position() + each.bytes.length;
            System.arraycopy(buffer, each.index, all, behind, end - each.index);
            System.arraycopy(each.bytes, 0, all, each.position(), each.bytes.length);
            end = each.index;
        }
        return all;
    }

    /** The output in order: the strings that it refers to, and copies of the bytes between them. */
    public List<byte[]> pieces() {
        assert !isCut();
        List<byte[]> pieces = new ArrayList<>(2 * references.size() + 1);
        int from = 0;
        for (Reference each : references) {
            pieces.add(Arrays.copyOfRange(buffer, from, each.index));
            pieces.add(each.bytes);
            from = each.index;
        }
        pieces.add(Arrays.copyOfRange(buffer, from, size));
        return pieces;
    }

    /** The last error written since {@link #clearError}, without its leading '-'; null if there was none. */
    public @Nullable String lastError() {
        return lastError;
    }

    /** Whether an error was written since {@link #clearError}. This includes those written by {@link #countedError}. */
    public boolean hasError() {
        return hasError;
    }

    public void clearError() {
        lastError = null;
        hasError = false;
    }

    public void ok() {
        raw(OK);
    }

    public void queued() {
        raw(QUEUED);
    }

    /** A status reply. Line breaks become blanks. */
    public void simple(String text) {
        line('+', OneLine.withBlanks(text));
    }

    /**
     * An error reply. The first word is the error code, such as "ERR" or "WRONGTYPE". Line breaks become blanks, except
     * at the end, where they are removed.
     */
    public void error(String codeAndMessage) {
        String line = errorLine(codeAndMessage);
        lastError = line;
        countedError(line);
    }

    /** Like {@link #error}, for an error that the statistics include already. */
    public void countedError(String codeAndMessage) {
        hasError = true;
        line('-', errorLine(codeAndMessage));
    }

    private static String errorLine(String codeAndMessage) {
        int length = codeAndMessage.length();
        while (length > 0 && isLineBreak(codeAndMessage.charAt(length - 1))) {
            length--;
        }
        return OneLine.withBlanks(codeAndMessage.substring(0, length));
    }

    private static boolean isLineBreak(char c) {
        return c == '\r' || c == '\n';
    }

    public void integer(long value) {
        header(':', value);
    }

    public void bulk(byte[] bytes) {
        if (refers && bytes.length >= LARGE_BYTES) {
            header('$', bytes.length);
            refer(bytes);
            crlf();
        } else {
            bulk(bytes, 0, bytes.length);
        }
    }

    /**
     * Starts a bulk string. Its bytes must follow as {@link #raw} output, and then {@link #endBulk}.
     *
     * @param copiedBytes how many of them will be copied, so that the buffer grows only once
     */
    public void beginBulk(int length, int copiedBytes) {
        long needed = (long) size + copiedBytes + MAX_FRAME_BYTES;
        if (needed <= buffer.length || grow(needed)) {
            header('$', length);
        }
    }

    public void endBulk() {
        crlf();
    }

    /** An array of bulk strings. This is also the form of a request. */
    public void bulks(byte[][] strings) {
        long mostBytes = MAX_FRAME_BYTES;
        for (byte[] string : strings) {
            mostBytes += (long) MAX_FRAME_BYTES + string.length;
        }
        if (mostBytes >= LARGE_BYTES) {
            array(strings.length);
            for (byte[] string : strings) {
                bulk(string);
            }
            return;
        }
        if (!ensure((int) mostBytes)) {
            return;
        }
        byte[] out = buffer;
        int at = header(out, size, '*', strings.length);
        for (byte[] string : strings) {
            at = bulk(out, at, string, 0, string.length);
        }
        size = at;
    }

    private void refer(byte[] bytes) {
        if ((long) buffer.length + referredBytes + bytes.length > MAX_BYTES) {
            cut();
            return;
        }
        references.add(new Reference(bytes, size, referredBytes));
        referredBytes += bytes.length;
    }

    public void bulk(byte[] bytes, int offset, int length) {
        if (!ensure(length + MAX_FRAME_BYTES)) {
            return;
        }
        size = bulk(buffer, size, bytes, offset, length);
    }

    /** Writes a bulk string where there is room for it, and returns the index after it. */
    private static int bulk(byte[] out, int from, byte[] bytes, int offset, int length) {
        int at = header(out, from, '$', length);
        System.arraycopy(bytes, offset, out, at, length);
        return crlf(out, at + length);
    }

    /** A bulk string of one byte for each char of {@code text}. */
    public void bulk(String text) {
        bulk(Ascii.bytes(text));
    }

    /** A bulk string that holds the decimal form of {@code value}. */
    public void bulkLong(long value) {
        header('$', Ascii.length(value));
        if (!ensure(Ascii.MAX_LONG_DIGITS + 2)) {
            return;
        }
        size = Ascii.write(value, buffer, size);
        crlf();
    }

    /** The bulk string, or null. */
    public void bulkOrNull(byte @Nullable [] bytes) {
        if (bytes == null) {
            nullBulk();
        } else {
            bulk(bytes);
        }
    }

    /** A null in place of a string. */
    public void nullBulk() {
        raw(resp3 ? NULL_RESP3 : NULL_BULK);
    }

    /** A null in place of an aggregate. */
    public void nullArray() {
        raw(resp3 ? NULL_RESP3 : NULL_ARRAY);
    }

    /** The header of an array of {@code count} replies that must follow. */
    public void array(int count) {
        header('*', count);
    }

    /** The header of a map of {@code pairs} pairs; a flat array in RESP2. */
    public void map(int pairs) {
        if (resp3) {
            header('%', pairs);
        } else {
            header('*', 2L * pairs);
        }
    }

    /** The header of a set; an array in RESP2. */
    public void set(int count) {
        header(resp3 ? '~' : '*', count);
    }

    /** The header of an out-of-band push; an array in RESP2. */
    public void push(int count) {
        header(resp3 ? '>' : '*', count);
    }

    /** A boolean; 1 or 0 in RESP2. */
    public void bool(boolean value) {
        if (resp3) {
            raw(value ? TRUE : FALSE);
        } else {
            integer(value ? 1 : 0);
        }
    }

    /** A double, given in its shortest decimal form; a bulk string in RESP2. */
    public void doubleText(String text) {
        if (resp3) {
            line(',', text);
        } else {
            bulk(text);
        }
    }

    /** An integer of any size; a bulk string in RESP2. */
    public void bigNumber(String digits) {
        if (resp3) {
            line('(', digits);
        } else {
            bulk(digits);
        }
    }

    /** Text with a three-letter format ("txt", "mkd"); a bulk string in RESP2. */
    public void verbatim(String format, byte[] text) {
        if (!resp3) {
            bulk(text);
            return;
        }
        if (!ensure(text.length + 36)) {
            return;
        }
        header('=', text.length + 4L);
        put(format);
        buffer[size++] = ':';
        raw(text);
        crlf();
    }

    /** Returns the start of an aggregate of unknown length. Close it with {@link #arrayAt} or {@link #mapAt}. */
    public int mark() {
        return size();
    }

    /** Inserts the header of an array of {@code count} replies, which were written since {@code mark}. */
    public void arrayAt(int mark, int count) {
        insertHeader(mark, '*', count);
    }

    /** Like {@link #arrayAt}, for a map. */
    public void mapAt(int mark, int pairs) {
        insertHeader(mark, resp3 ? '%' : '*', resp3 ? pairs : 2L * pairs);
    }

    /** Writes bytes that are already encoded. */
    public void raw(byte[] bytes) {
        if (refers && bytes.length >= LARGE_BYTES) {
            refer(bytes);
        } else {
            raw(bytes, 0, bytes.length);
        }
    }

    /** Writes bytes that are already encoded. */
    public void raw(byte[] bytes, int offset, int length) {
        if (!ensure(length)) {
            return;
        }
        System.arraycopy(bytes, offset, buffer, size, length);
        size += length;
    }

    private void insertHeader(int mark, char type, long count) {
        int headerBytes = 3 + Ascii.length(count);
        if (!ensure(MAX_FRAME_BYTES)) {
            return;
        }
        int at = index(mark);
        System.arraycopy(buffer, at, buffer, at + headerBytes, size - at);
        int end = size + headerBytes;
        size = at;
        header(type, count);
        size = end;
        // Only the last references move. A transaction can have many earlier ones.
        for (int i = references.size() - 1; i >= 0 && references.get(i).position() >= mark; i--) {
            Reference each = references.get(i);
            references.set(i, new Reference(each.bytes, each.index + headerBytes, each.before));
        }
    }

    private void header(char type, long value) {
        if (!ensure(Ascii.MAX_LONG_DIGITS + 3)) {
            return;
        }
        size = header(buffer, size, type, value);
    }

    /** Writes a line with a number where there is room for it, and returns the index after it. */
    private static int header(byte[] out, int from, char type, long value) {
        int at = from;
        out[at++] = (byte) type;
        if (value >= 0 && value < 10) {
            out[at++] = (byte) ('0' + value);
        } else if (value >= 10 && value < 1000) { // most lengths
            int number = (int) value;
            if (number >= 100) {
                out[at++] = (byte) ('0' + number / 100);
            }
            out[at++] = (byte) ('0' + number / 10 % 10);
            out[at++] = (byte) ('0' + number % 10);
        } else {
            at = Ascii.write(value, out, at);
        }
        return crlf(out, at);
    }

    private void line(char type, String text) {
        if (!ensure(text.length() + 3)) {
            return;
        }
        buffer[size++] = (byte) type;
        put(text);
        crlf();
    }

    private void put(String text) {
        if (!ensure(text.length() + 2)) {
            return;
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            buffer[size++] = (byte) (c <= 0xff ? c : '?'); // the low byte of a letter can be CR or LF
        }
    }

    private void crlf() {
        if (!ensure(2)) {
            return;
        }
        size = crlf(buffer, size);
    }

    private static int crlf(byte[] out, int at) {
        out[at] = '\r';
        out[at + 1] = '\n';
        return at + 2;
    }

    /** Returns false if there is no room for more bytes. The output is then cut. */
    private boolean ensure(int more) {
        return buffer.length - size >= more || grow((long) size + more);
    }

    private boolean grow(long needed) {
        int most = MAX_BYTES - referredBytes;
        if (needed <= most && !isCut()) {
            long present = buffer.length;
            if (tryResize((int) Math.min(most, Math.max(needed, 2 * present)))
                    || tryResize((int) Math.min(most, Math.max(needed, present + present / 4)))) {
                return true;
            }
        }
        cut();
        return false;
    }

    private boolean tryResize(int capacity) {
        if (reservation != null && !reservation.resize(capacity)) {
            return false;
        }
        buffer = Arrays.copyOf(buffer, capacity);
        return true;
    }

    private void cut() {
        if (reservation == null) { // nobody would ask whether the output is whole
            throw new OutOfMemoryError(TOO_LARGE);
        }
        cutAt = Math.min(cutAt, size());
    }
}
