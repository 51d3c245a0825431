package dev.rondo.server.resp;

import java.util.Arrays;
import jdk.internal.vm.annotation.Contended;
import org.jspecify.annotations.Nullable;

/**
 * The arrays of answered requests or applied effects, which are filled again with later ones. New arrays would cause
 * cache misses, page faults and garbage collections. Holds at most about 8 MB, and usually a few KB. Confined to one
 * thread.
 */
@Contended
public final class SpareRequests {
    /** A request with a longer argument is not reused, because the keyspace stores longer values without a copy. */
    public static final int MAX_ARGUMENT_BYTES = 500;

    static final int MAX_ARGUMENTS = 32;

    /** The maximum for each number of arguments. An event loop decodes as many requests together. */
    static final int MAX_REQUESTS = 32;

    /**
     * One of so many requests is left to the garbage collector. Old arrays would end up beside those of other threads,
     * and share cache lines with them. The number is prime, so that each place of a pipeline gets its turn.
     */
    static final int RENEWAL_PERIOD = 251;

    /** One stack for each number of arguments. */
    private final byte[] @Nullable [][] stacks = new byte[(MAX_ARGUMENTS + 1) * MAX_REQUESTS][][];

    private final int[] sizes = new int[MAX_ARGUMENTS + 1];
    private int sinceRenewal;

    /** Adds a request that nobody reads any more. The command's name is never overwritten, so it may be shared. */
    public void add(byte[][] request) {
        int count = request.length;
        if (++sinceRenewal == RENEWAL_PERIOD) {
            sinceRenewal = 0;
        } else if (count <= MAX_ARGUMENTS && sizes[count] < MAX_REQUESTS && hasOnlyShortArguments(request)) {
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

    /** Destroys the arguments, so that tests notice code that has kept one. Returns true, for {@code assert}. */
    private static boolean overwrite(byte[][] request) {
        for (int i = 1; i < request.length; i++) {
            Arrays.fill(request[i], (byte) '?');
        }
        return true;
    }

    /** Returns an array for {@code count} arguments. Its elements are null, or those of an answered request. */
    public byte[][] take(int count) {
        if (count > MAX_ARGUMENTS || sizes[count] == 0) {
            return new byte[count][];
        }
        int top = count * MAX_REQUESTS + --sizes[count];
        byte[][] request = stacks[top];
        stacks[top] = null;
        return request;
    }
}
