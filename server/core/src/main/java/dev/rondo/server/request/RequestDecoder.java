package dev.rondo.server.request;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.InlineParser;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ProtocolException;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the bytes of one connection into requests: RESP arrays of bulk strings, or inline commands. Bytes may arrive
 * in any split. Complete parts of a request are taken out of the input at once, so the caller never keeps more than
 * {@link #MAX_LINE_BYTES} of unconsumed input. Memory grows with the bytes received, never with an announced length.
 * Confined to the connection's event loop.
 *
 * <p>If the caller {@linkplain #borrows asks for it}, the first long argument of a request is a {@link BorrowedValue}.
 *
 * <p>Limits and error messages are those of Redis 7 (networking.c, processMultibulkBuffer and processInlineBuffer).
 */
public final class RequestDecoder {
    public static final int MAX_LINE_BYTES = 64 * 1024;
    public static final int MAX_ARGUMENTS = 1024 * 1024;
    public static final int DEFAULT_MAX_BULK_BYTES = 512 * 1024 * 1024;
    public static final long DEFAULT_MAX_REQUEST_BYTES = 1024 * 1024 * 1024;
    static final int MAX_UNAUTHENTICATED_ARGUMENTS = 10;
    static final int MAX_UNAUTHENTICATED_BULK_BYTES = 16 * 1024;

    /** While a large argument arrives, the memory budget is asked again after so many bytes. */
    private static final int CHECKED_BYTES = 1 << 20;

    private static final int FIRST_ARRAY_ARGUMENTS = 1024;
    private static final int ARRAY_OVERHEAD_BYTES = 24;
    private static final int MAX_USUAL_ARGUMENTS = 64;
    private static final int MAX_USUAL_NUMBER = 99_999;
    private static final int SHORTEST_LINE_BYTES = 4;
    private static final int NONE = -1;
    private static final byte[][] NO_REQUEST = {};
    private static final byte[] EMPTY = {};
    private static final byte[] SKIPPED = Ascii.bytes("RONDO-SKIPPED");

    private @Nullable MemoryBudget budget;
    private ChunkPool pool = ChunkPool.NONE;
    private boolean borrows;

    private int maxBulkBytes = DEFAULT_MAX_BULK_BYTES;
    private long maxRequestBytes = DEFAULT_MAX_REQUEST_BYTES;
    private boolean authenticated = true;

    private int position;
    private int scanned; // how far usualRequest has come

    private byte[][] arguments = NO_REQUEST;
    private int expectedArguments;
    private int argumentCount;
    private int bulkLength = NONE;
    private @Nullable ChunkedString pieces; // of an argument that arrives in more than one read
    private int bulkReceived;
    private BorrowedValue value = BorrowedValue.NONE;
    private boolean isSkipping; // the rest of the request is dropped
    private long requestBytes; // size of the arguments so far, with the overhead of their arrays

    /** The size of a request as a RESP array of bulk strings, in bytes. */
    public static long sizeOf(byte[][] arguments, BorrowedValue borrowed) {
        long bytes = 3L + Ascii.length(arguments.length); // *<count>\r\n
        for (byte[] argument : arguments) {
            int length = borrowed.lengthOf(argument);
            bytes += 5L + Ascii.length(length) + length; // $<length>\r\n<bytes>\r\n
        }
        return bytes;
    }

    /** Sets the maximum sizes of an argument and of a request. */
    public void limits(int newMaxBulkBytes, long newMaxRequestBytes) {
        maxBulkBytes = newMaxBulkBytes;
        maxRequestBytes = newMaxRequestBytes;
    }

    /**
     * Whether this request stands for one that had no room. It is an unknown command, so it keeps its place among the
     * replies and aborts a transaction, also behind a gateway or a relay.
     */
    public static boolean wasSkipped(byte[][] request) {
        return Arrays.equals(request[0], SKIPPED);
    }

    /** Marks a request as {@linkplain #wasSkipped skipped}, empties its missing argument, and returns it. */
    static byte[][] markSkipped(byte[][] request, int missing) {
        request[0] = SKIPPED;
        request[missing] = EMPTY;
        return request;
    }

    /** From now on, the caller calls {@link #takeValue} after each request. Long arguments use chunks of this pool. */
    public void borrows(ChunkPool chunks) {
        borrows = true;
        pool = chunks;
    }

    /** The bytes of the argument that is null in the last request. They are valid until the input changes. */
    public BorrowedValue takeValue() {
        BorrowedValue taken = value;
        value = BorrowedValue.NONE;
        return taken;
    }

    /** {@linkplain #wasSkipped Skips} large requests that this budget has no room for; null means no limit. */
    public void budget(@Nullable MemoryBudget newBudget) {
        budget = newBudget;
    }

    /** Sets whether the client has authenticated. Until then, it may send only small requests. */
    public void authenticated(boolean yes) {
        authenticated = yes;
    }

    public boolean isAuthenticated() {
        return authenticated;
    }

    /** Goes back to {@code end}, where a request of the current input ended. Discards everything decoded after it. */
    public void rewind(int end) {
        position = end;
        arguments = NO_REQUEST;
        expectedArguments = 0;
        argumentCount = 0;
        bulkLength = NONE;
        bulkReceived = 0;
        dropBulks();
        isSkipping = false;
        requestBytes = 0;
    }

    /** Sets where {@link #next} continues to read. Needed before the first call on new input. */
    public void position(int newPosition) {
        position = newPosition;
    }

    /** The position of the first byte that was not consumed. */
    public int position() {
        return position;
    }

    /** Received bytes of the incomplete request, with the array overhead of each argument. Any thread may call it. */
    public long pendingBytes() {
        return isSkipping ? 0 : requestBytes - (bulkLength == NONE ? 0 : bulkLength - bulkReceived);
    }

    /** Whether the decoder has consumed the beginning of a request, and waits for the rest. */
    public boolean isWithinRequest() {
        return arguments.length > 0;
    }

    /** Whether the decoder drops the present request, because there is no room for it. */
    public boolean isSkipping() {
        return isSkipping;
    }

    /** Writes what it has consumed of an incomplete request, and forgets that. It must not be {@link #isSkipping}. */
    public void takeIncomplete(ReplyWriter to) {
        if (!isWithinRequest()) {
            return;
        }
        to.array(expectedArguments);
        for (int i = 0; i < argumentCount; i++) {
            if (arguments[i] == null) {
                value.bytes().reply(to, 0, value.bytes().length());
            } else {
                to.bulk(arguments[i]);
            }
        }
        if (bulkLength != NONE) {
            to.raw(Ascii.bytes("$" + bulkLength + "\r\n"));
        }
        if (pieces != null) {
            pieces.writeRaw(to, 0, pieces.length());
        }
        rewind(position);
    }

    /** The memory in bytes that the incomplete request takes. */
    long heldBytes() {
        long held = 8L * arguments.length;
        for (int i = 0; i < argumentCount; i++) {
            held += value.lengthOf(arguments[i]) + ARRAY_OVERHEAD_BYTES;
        }
        return held + (pieces == null ? 0 : ChunkedString.footprintBytes(pieces.length()));
    }

    /**
     * Returns the next complete request in {@code input[position..limit)}, or null if more bytes are needed. The array
     * has exactly as many elements as the request has arguments. The caller may keep them.
     *
     * @throws ProtocolException if the bytes can't be a request; the connection must be closed
     */
    public byte @Nullable [][] next(byte[] input, int limit) throws ProtocolException {
        while (position < limit) {
            if (expectedArguments == 0) {
                if (input[position] != '*') {
                    byte[][] words = inline(input, limit);
                    if (words == null || words.length > 0) {
                        return words;
                    }
                    continue;
                }
                byte[][] whole = authenticated ? usualRequest(input, limit) : null;
                if (whole != null) {
                    return whole;
                }
                if (!arrayHeader(input, limit)) {
                    return null;
                }
            } else if (!argument(input, limit)) {
                return null;
            } else if (argumentCount == expectedArguments) {
                return take();
            }
        }
        return null;
    }

    /**
     * Decodes a small, complete and well-formed request in one pass. Most requests are like this. For any other one, it
     * consumes nothing and returns null.
     */
    private byte @Nullable [][] usualRequest(byte[] input, int limit) {
        scanned = position;
        int count = usualNumber(input, limit, '*');
        if (count <= 0 || count > MAX_USUAL_ARGUMENTS) {
            return null;
        }
        byte[][] request = new byte[count][];
        BorrowedValue borrowed = BorrowedValue.NONE;
        for (int i = 0; i < count; i++) {
            int length = usualBulkLength(input, limit);
            if (length == NONE) {
                return null;
            }
            if (BorrowedValue.isSuitable(i, length) && borrows && borrowed == BorrowedValue.NONE) {
                borrowed = BorrowedValue.inBuffer(i, input, scanned, length);
            } else {
                request[i] = copy(input, scanned, length);
            }
            scanned += length + 2;
        }
        int mostBytes = scanned - position + request.length * ARRAY_OVERHEAD_BYTES;
        if (mostBytes > maxBulkBytes || mostBytes > maxRequestBytes) { // the general code checks the exact limits
            return null;
        }
        position = scanned;
        value = borrowed;
        return request;
    }

    /** Reads the length of a bulk string like {@link #usualNumber}. Returns {@link #NONE} unless all of it is there. */
    private int usualBulkLength(byte[] input, int limit) {
        int length = usualNumber(input, limit, '$');
        return length <= limit - scanned - 2 ? length : NONE;
    }

    /**
     * Reads the line at {@link #scanned} if it is {@code type} and a canonical number of few digits, and moves to its
     * end. Returns {@link #NONE} for anything else.
     */
    private int usualNumber(byte[] input, int limit, char type) {
        int at = scanned;
        if (limit - at < SHORTEST_LINE_BYTES || input[at++] != type) {
            return NONE;
        }
        int number = input[at++] - '0';
        if (number < 0 || number > 9) {
            return NONE;
        }
        while (input[at] != '\r') {
            int digit = input[at++] - '0';
            if (number == 0 || number > MAX_USUAL_NUMBER / 10 || digit < 0 || digit > 9 || limit - at < 2) {
                return NONE;
            }
            number = 10 * number + digit;
        }
        scanned = at + 2;
        return number;
    }

    private static byte[] copy(byte[] input, int from, int length) {
        return length == 0 ? EMPTY : Arrays.copyOfRange(input, from, from + length);
    }

    private byte[][] take() {
        byte[][] result = isSkipping ? new byte[][] {SKIPPED} : arguments;
        isSkipping = false;
        arguments = NO_REQUEST;
        expectedArguments = 0;
        argumentCount = 0;
        requestBytes = 0;
        return result;
    }

    /** Reads "*count". As in Redis, a request with a count of zero or less is empty and is skipped. */
    private boolean arrayHeader(byte[] input, int limit) throws ProtocolException {
        int end = lineEnd(input, limit, "too big mbulk count string");
        if (end == NONE) {
            return false;
        }
        if (!Ascii.isLong(input, position + 1, end)) {
            throw new ProtocolException("invalid multibulk length");
        }
        long count = Ascii.toLong(input, position + 1, end);
        if (count > MAX_ARGUMENTS) {
            throw new ProtocolException("invalid multibulk length");
        }
        if (count > MAX_UNAUTHENTICATED_ARGUMENTS && !authenticated) {
            throw new ProtocolException("unauthenticated multibulk length");
        }
        position = end + 2;
        if (count > 0) {
            expectedArguments = (int) count;
            arguments = new byte[Math.min(expectedArguments, FIRST_ARRAY_ARGUMENTS)][];
        }
        return true;
    }

    private boolean argument(byte[] input, int limit) throws ProtocolException {
        if (bulkLength == NONE && !bulkHeader(input, limit)) {
            return false;
        }
        if (bulkReceived == 0 && limit - position >= bulkLength + 2L) {
            int from = position;
            position += bulkLength + 2;
            add(isSkipping ? EMPTY : copy(input, from, bulkLength));
            return true;
        }
        int wanted = Math.min(bulkLength - bulkReceived, limit - position);
        if (wanted > 0 && !isSkipping) {
            keep(StringBytes.of(input, position, wanted));
        }
        bulkReceived += wanted;
        position += wanted;
        if (bulkReceived < bulkLength || limit - position < 2) {
            return false;
        }
        position += 2;
        add(pieces == null ? EMPTY : join(pieces));
        return true;
    }

    /** Takes a piece of an argument out of the input, or begins to skip the request. */
    private void keep(StringBytes piece) {
        boolean isDue = bulkReceived == 0 || bulkReceived % CHECKED_BYTES + piece.length() >= CHECKED_BYTES;
        if (bulkLength > MemoryBudget.UNRESERVED_BYTES && isDue && !hasRoom()) {
            skip();
            return;
        }
        try {
            pieces = pieces == null ? new ChunkedString() : pieces;
            pieces.append(piece, pool);
        } catch (OutOfMemoryError e) {
            skip();
        }
    }

    /**
     * An argument needs room for itself and for a copy. The reservation ends at once, because the received bytes count
     * as memory of the client.
     */
    private boolean hasRoom() {
        long neededBytes = 2L * bulkLength - bulkReceived;
        boolean hasRoom = budget == null || budget.tryReserve(neededBytes);
        if (hasRoom && budget != null) {
            budget.release(neededBytes);
        }
        return hasRoom;
    }

    /** Returns the array for a complete argument; null if it is borrowed, as a value that a key keeps in chunks is. */
    private byte @Nullable [] join(ChunkedString whole) {
        pieces = null;
        if (borrows
                && value == BorrowedValue.NONE
                && bulkLength > StringValue.MAX_PACKED_BYTES
                && BorrowedValue.isSuitable(argumentCount, bulkLength)) {
            value = BorrowedValue.inChunks(argumentCount, whole, pool);
            return null;
        }
        try {
            return whole.toByteArray();
        } catch (OutOfMemoryError e) { // the free heap is not in one piece
            skip();
            return EMPTY;
        } finally {
            StringValue.release(whole, pool);
        }
    }

    private void skip() {
        isSkipping = true;
        Arrays.fill(arguments, 0, argumentCount, EMPTY);
        dropBulks();
    }

    private void dropBulks() {
        StringValue.release(pieces, pool);
        pieces = null;
        takeValue().end();
    }

    private boolean bulkHeader(byte[] input, int limit) throws ProtocolException {
        if (position == limit) {
            return false;
        }
        // As in Redis, the type is checked only once the line is complete.
        int end = lineEnd(input, limit, "too big bulk count string");
        if (end == NONE) {
            return false;
        }
        if (input[position] != '$') {
            throw new ProtocolException("expected '$', got '" + (char) (input[position] & 0xff) + "'");
        }
        if (!Ascii.isLong(input, position + 1, end)) {
            throw new ProtocolException("invalid bulk length");
        }
        long length = Ascii.toLong(input, position + 1, end);
        if (length < 0 || length > maxBulkBytes) {
            throw new ProtocolException("invalid bulk length");
        }
        if (length > MAX_UNAUTHENTICATED_BULK_BYTES && !authenticated) {
            throw new ProtocolException("unauthenticated bulk length");
        }
        requestBytes += length + ARRAY_OVERHEAD_BYTES;
        if (requestBytes > maxRequestBytes) {
            throw ProtocolException.tooLarge();
        }
        position = end + 2;
        bulkLength = (int) length;
        return true;
    }

    /** @param argument null if it is borrowed */
    private void add(byte @Nullable [] argument) {
        if (argumentCount == arguments.length) {
            arguments = Arrays.copyOf(arguments, Math.min(expectedArguments, 2 * arguments.length));
        }
        arguments[argumentCount++] = argument;
        bulkLength = NONE;
        bulkReceived = 0;
    }

    /** The offset of the line's '\r', or {@link #NONE} if the next byte has not arrived yet. */
    private int lineEnd(byte[] input, int limit, String tooLong) throws ProtocolException {
        for (int at = position; at < limit; at++) {
            if (input[at] == '\r') {
                return at + 1 < limit ? at : NONE;
            }
        }
        if (limit - position > MAX_LINE_BYTES) {
            throw new ProtocolException(tooLong);
        }
        return NONE;
    }

    private byte @Nullable [][] inline(byte[] input, int limit) throws ProtocolException {
        int end = position;
        while (end < limit && input[end] != '\n') {
            end++;
        }
        if (end == limit) {
            if (limit - position > MAX_LINE_BYTES) {
                throw new ProtocolException("too big inline request");
            }
            return null;
        }
        int textEnd = end > position && input[end - 1] == '\r' ? end - 1 : end;
        byte[][] words = InlineParser.split(input, position, textEnd);
        if (words == null) {
            throw new ProtocolException("unbalanced quotes in request");
        }
        position = end + 1;
        return words;
    }
}
