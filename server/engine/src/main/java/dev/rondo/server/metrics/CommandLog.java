package dev.rondo.server.metrics;

import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The latest commands that cost too much in one respect, with shortened arguments. Thread-safe. */
public final class CommandLog {
    /** What a log records, with the name that COMMANDLOG has for it. */
    public enum Kind {
        /** Commands that took long, with their microseconds. */
        SLOW("slow"),
        /** Commands with a large request, with its bytes. */
        LARGE_REQUEST("large-request"),
        /** Commands with a large reply, with its bytes. */
        LARGE_REPLY("large-reply");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /**
     * One command, with its name, its shortened arguments, and the client that sent it.
     *
     * @param cost microseconds or bytes; see {@link Kind}
     */
    public record Entry(long id, long second, long cost, List<byte[]> arguments, String address, String clientName) {}

    private final Deque<Entry> entries = new ArrayDeque<>(); // newest first
    private long nextId;
    private volatile long maxLength;
    private int maxArguments = 32;
    private int maxBytes = 128;

    /** Sets the maximum number of entries. It takes effect with the next new entry. */
    public void maxLength(long newLength) {
        maxLength = newLength;
    }

    /** Sets how many arguments of a command new entries keep, and how many bytes of each. */
    public synchronized void cutAt(int arguments, long bytes) {
        maxArguments = arguments;
        maxBytes = (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    /** Adds an entry. {@code value} has the bytes of the argument that is null. */
    public synchronized void add(
            long second, long cost, byte[][] arguments, BorrowedValue value, String address, String name) {
        entries.addFirst(new Entry(nextId++, second, cost, cut(arguments, value), address, name));
        while (entries.size() > maxLength) {
            entries.removeLast();
        }
    }

    private List<byte[]> cut(byte[][] arguments, BorrowedValue value) {
        List<byte[]> kept = new ArrayList<>();
        int most = arguments.length > maxArguments ? maxArguments - 1 : arguments.length;
        for (int i = 0; i < most; i++) {
            kept.add(cut(value.bytesOf(arguments[i])));
        }
        if (most < arguments.length) {
            kept.add(Ascii.bytes("... (" + (arguments.length - most) + " more arguments)"));
        }
        return kept;
    }

    private byte[] cut(StringBytes argument) {
        if (argument.length() <= maxBytes) {
            return argument.toByteArray();
        }
        byte[] rest = Ascii.bytes("... (" + (argument.length() - maxBytes) + " more bytes)");
        byte[] kept = new byte[maxBytes + rest.length];
        argument.read(0, kept);
        System.arraycopy(rest, 0, kept, maxBytes, rest.length);
        return kept;
    }

    /** The latest entries, newest first. */
    public synchronized List<Entry> latest(long count) {
        return entries.stream().limit(count).toList();
    }

    public synchronized int size() {
        return entries.size();
    }

    public synchronized void reset() {
        entries.clear();
    }
}
