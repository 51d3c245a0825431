package dev.rondo.server.resp;

/**
 * What {@code @Contended} does for fields, but for arrays. An array that an event loop writes for each request has
 * unused elements at both ends. So its used elements share no cache line with an object that other loops read.
 */
public final class Padding {
    /** Two cache lines, because processors load them in pairs. */
    public static final int BYTES = 128;

    /** The index of the first used element, if elements have at least four bytes. */
    public static final int FIRST = BYTES / Integer.BYTES;

    private Padding() {}

    /** The length of an array with {@code used} elements from {@link #FIRST} on. */
    public static int length(int used) {
        return FIRST + used + FIRST;
    }
}
