package dev.rondo.server.request;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import org.jspecify.annotations.Nullable;

/**
 * A long argument that has no array of its own. Its bytes are still in the buffer into which they were read, or in
 * chunks if they came in several reads. So SET can put its value into a slot and a log without making garbage.
 *
 * <p><b>Its place among the arguments is null.</b> Code that does not know about that fails, and can't store other
 * bytes by mistake. Whoever needs the array, or keeps the arguments, calls {@link #fill}. After {@link #end}, the bytes
 * belong to other requests, and each access throws. Confined to one thread.
 */
public final class BorrowedValue {
    /** Stands for the value of a request whose arguments are all there. */
    public static final BorrowedValue NONE = new BorrowedValue(0, null, ChunkPool.NONE);

    /** A shorter array costs no more than this object. It could also be an integer or an "embstr". */
    private static final int MIN_BYTES = 64;

    /** The arguments before this one are needed to find the command and its slot. */
    private static final int FIRST_INDEX = 2;

    private final int index;
    private @Nullable StringBytes bytes; // null after the end
    private ChunkPool pool; // gets the chunks at the end

    private BorrowedValue(int index, @Nullable StringBytes bytes, ChunkPool pool) {
        this.index = index;
        this.bytes = bytes;
        this.pool = pool;
    }

    /** Whether an argument at this index and of this length may be borrowed. */
    public static boolean isSuitable(int index, int length) {
        return length >= MIN_BYTES && index >= FIRST_INDEX;
    }

    /** An argument in a part of a buffer. The buffer must not change before {@link #end}. */
    public static BorrowedValue inBuffer(int index, byte[] buffer, int from, int length) {
        return new BorrowedValue(index, StringBytes.of(buffer, from, length), ChunkPool.NONE);
    }

    static BorrowedValue inChunks(int index, ChunkedString chunks, ChunkPool pool) {
        return new BorrowedValue(index, chunks, pool);
    }

    /** The index of the argument in its request. */
    public int index() {
        return index;
    }

    /** The bytes, which the caller must neither change nor keep. */
    public StringBytes bytes() {
        if (bytes == null) {
            throw new IllegalStateException("an argument is missing, or was used after its request");
        }
        return bytes;
    }

    /** The value for a key. A slot copies it from a buffer, but keeps chunks. Only one key may get it. */
    public Object moveToKey() {
        pool = ChunkPool.NONE;
        return bytes();
    }

    /** The length of an argument that may be this one. */
    public int lengthOf(byte @Nullable [] argument) {
        return argument == null ? bytes().length() : argument.length;
    }

    /** The bytes of an argument that may be this one. */
    public StringBytes bytesOf(byte @Nullable [] argument) {
        return argument == null ? bytes() : StringBytes.of(argument);
    }

    /** Copies an argument that may be this one to an offset. Returns the offset behind it. */
    public int copy(byte @Nullable [] argument, byte[] target, int offset) {
        if (argument == null) {
            return bytes().copyTo(target, offset);
        }
        System.arraycopy(argument, 0, target, offset, argument.length);
        return offset + argument.length;
    }

    /** The sum of the lengths of some arguments. */
    public long sizeOf(byte[][] arguments) {
        long sum = 0;
        for (byte[] argument : arguments) {
            sum += lengthOf(argument);
        }
        return sum;
    }

    /** Puts a copy of the bytes into the empty place of some arguments, if they have one. Returns the same array. */
    public byte[][] fill(byte[][] arguments) {
        for (int i = 0; this != NONE && i < arguments.length; i++) {
            if (arguments[i] == null) {
                arguments[i] = bytes().toByteArray();
            }
        }
        return arguments;
    }

    /**
     * Ends this object, and puts a copy into its request. If the heap has no room for that, the request is marked as
     * {@linkplain RequestDecoder#wasSkipped skipped}. Returns the same array, so a pending retry sees either result.
     */
    public byte[][] copyIntoAndEnd(byte[][] arguments) {
        try {
            return fill(arguments);
        } catch (OutOfMemoryError e) { // the free heap is not in one piece
            return RequestDecoder.markSkipped(arguments, index);
        } finally {
            end();
        }
    }

    /** Called when the request is answered or waits. May be repeated. */
    public void end() {
        if (bytes != null) {
            if (pool != ChunkPool.NONE) {
                StringValue.release(bytes, pool);
            }
            bytes = null;
        }
    }
}
