package dev.rondo.server.resp;

import java.util.Arrays;
import jdk.internal.vm.annotation.Contended;
import org.jspecify.annotations.Nullable;

/**
 * The arrays of answered requests, which a {@link RequestDecoder} fills again. New arrays would walk through the whole
 * heap: they cause cache misses, page faults and garbage collections. Holds at most about 8 MB, and usually a few KB.
 * Confined to one thread.
 */
@Contended
public final class SpareRequests {
    /** A request with a longer argument is not used again. So a long value can be stored without a copy. */
    public static final int MAX_ARGUMENT_BYTES = 500;

    static final int MAX_ARGUMENTS = 32;

    /** For each number of arguments. No more requests are decoded together. */
    static final int MAX_REQUESTS = 32;

    /** One stack for each number of arguments. */
    private final byte[] @Nullable [][] stacks = new byte[(MAX_ARGUMENTS + 1) * MAX_REQUESTS][][];

    private final int[] sizes = new int[MAX_ARGUMENTS + 1];

    /** Takes a request that nobody reads any more. The command's name is never overwritten, so it may be shared. */
    public void add(byte[][] request) {
        int count = request.length;
        if (count <= MAX_ARGUMENTS && sizes[count] < MAX_REQUESTS && hasOnlyShortArguments(request)) {
            assert overwrite(request);
            stacks[count * MAX_REQUESTS + sizes[count]++] = request;
        }
    }

    private static boolean hasOnlyShortArguments(byte[][] request) {
        for (byte[] argument : request) {
            if (argument.length > MAX_ARGUMENT_BYTES) {
                return false;
            }
        }
        return true;
    }

    /** With assertions, code that has kept an argument fails in every test, and not only after a similar request. */
    private static boolean overwrite(byte[][] request) {
        for (int i = 1; i < request.length; i++) {
            Arrays.fill(request[i], (byte) '?');
        }
        return true;
    }

    /** Returns an array for {@code count} arguments. Its elements are null, or those of an answered request. */
    byte[][] take(int count) {
        if (count > MAX_ARGUMENTS || sizes[count] == 0) {
            return new byte[count][];
        }
        int top = count * MAX_REQUESTS + --sizes[count];
        byte[][] request = stacks[top];
        stacks[top] = null;
        return request;
    }
}
