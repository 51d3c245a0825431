package dev.rondo.server.resp;

import static dev.rondo.server.resp.Padding.FIRST;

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
     * After so many requests, {@link #DROPPED_REQUESTS} are left to the garbage collector. Old arrays would end up
     * beside those of other threads, and share cache lines with them.
     */
    static final int RENEWAL_PERIOD = 16_384;

    /** Two batches in a row, so that no place of a pipeline is missed. */
    static final int DROPPED_REQUESTS = 2 * MAX_REQUESTS;

    /** Room for the names of far more commands than one application uses. A power of two. */
    private static final int NAMES = 256;

    /** Names of commands, at their hashes. A name replaces an older one with the same hash. */
    private final byte[] @Nullable [] names = new byte[NAMES][];

    /** One stack for each number of arguments. */
    private final byte[] @Nullable [][] stacks = new byte[Padding.length((MAX_ARGUMENTS + 1) * MAX_REQUESTS)][][];

    private final int[] sizes = new int[Padding.length(MAX_ARGUMENTS + 1)];
    private int sinceRenewal;

    /** Adds a request that nobody reads any more. The command's name is never overwritten, so it may be shared. */
    public void add(byte[][] request) {
        int count = request.length;
        if (++sinceRenewal > RENEWAL_PERIOD) {
            if (sinceRenewal == RENEWAL_PERIOD + DROPPED_REQUESTS) {
                sinceRenewal = 0;
            }
        } else if (count <= MAX_ARGUMENTS && sizes[FIRST + count] < MAX_REQUESTS && hasOnlyShortArguments(request)) {
            assert overwrite(request);
            stacks[FIRST + count * MAX_REQUESTS + sizes[FIRST + count]++] = request;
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

    /** Returns {@code input[from..to)}, the short name of a command. Requests share the array; it never changes. */
    byte[] name(byte[] input, int from, int to) {
        int hash = 0;
        for (int i = from; i < to; i++) {
            hash = 31 * hash + input[i];
        }
        int place = hash & (NAMES - 1);
        byte[] name = names[place];
        if (name == null || !Arrays.equals(name, 0, name.length, input, from, to)) {
            name = Arrays.copyOfRange(input, from, to);
            names[place] = name;
        }
        return name;
    }

    /** Returns an array for {@code count} arguments. Its elements are null, or those of an answered request. */
    public byte[][] take(int count) {
        if (count > MAX_ARGUMENTS || sizes[FIRST + count] == 0) {
            return new byte[count][];
        }
        int top = FIRST + count * MAX_REQUESTS + --sizes[FIRST + count];
        byte[][] request = stacks[top];
        stacks[top] = null;
        return request;
    }
}
