package dev.rondo.server.psync;

import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.request.RequestDecoder;
import dev.rondo.server.resp.Ascii;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** Decodes what a Redis sends to its replica: replies, an RDB file, and then commands. For one thread. */
final class SourceReader {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int MAX_LINE_BYTES = 4096;
    private static final int ARGUMENT_OVERHEAD_BYTES = 24;
    private static final String MARKED = "$EOF:";

    private final long maxTransactionBytes;
    private InputStream in;
    private long roomBytes; // what the present transaction may still take

    /** The commands of a transaction, or a single command, and the position after them. */
    record Unit(List<SourceCommand> commands, StreamPosition end, boolean asksForAck) {}

    SourceReader(InputStream source, long maxTransactionBytes) {
        this.in = new BufferedInputStream(source, BUFFER_BYTES);
        this.maxTransactionBytes = maxTransactionBytes;
    }

    void readThrough(UnaryOperator<InputStream> filter) {
        in = new BufferedInputStream(filter.apply(in), BUFFER_BYTES);
    }

    /** Reads a line. Skips the empty ones that the source sends while it prepares its data. */
    String line() throws IOException {
        StringBuilder line = new StringBuilder();
        while (line.length() < MAX_LINE_BYTES) {
            int next = requireMore(in.read());
            if (next == '\n' && !line.isEmpty()) {
                return line.toString();
            } else if (next != '\r' && next != '\n') {
                line.append((char) next);
            }
        }
        throw new ProtocolException("the source sends a line without an end");
    }

    private static int requireMore(int result) throws EOFException {
        if (result < 0) {
            throw new EOFException("the source has closed the connection");
        }
        return result;
    }

    /** Copies the RDB file. It comes either after its length, or between two equal marks. */
    void copySnapshot(OutputStream to) throws IOException {
        String header = line();
        byte[] buffer = new byte[BUFFER_BYTES];
        if (!header.startsWith(MARKED)) {
            for (long left = number("$", header); left > 0; ) {
                int count = requireMore(in.read(buffer, 0, (int) Math.min(left, buffer.length)));
                to.write(buffer, 0, count);
                left -= count;
            }
            return;
        }
        byte[] mark = Ascii.bytes(header.substring(MARKED.length()));
        int kept = 0;
        while (!Arrays.equals(buffer, 0, kept, mark, 0, mark.length)) { // nothing follows until the first ACK
            int end = kept + requireMore(in.read(buffer, kept, buffer.length - kept));
            kept = Math.min(end, mark.length);
            to.write(buffer, 0, end - kept);
            System.arraycopy(buffer, end - kept, buffer, 0, kept);
        }
    }

    /** Parses a number that is not negative. */
    static long number(String prefix, String text) throws ProtocolException {
        byte[] digits = Ascii.bytes(text.startsWith(prefix) ? text.substring(prefix.length()) : "");
        if (!Ascii.isLong(digits) || Ascii.toLong(digits) < 0) {
            throw new ProtocolException("the source sends '" + text + "' in place of a number");
        }
        return Ascii.toLong(digits);
    }

    /** Reads the unit after a position. It has no commands if the source has only managed the stream. */
    Unit unit(StreamPosition start) throws IOException {
        List<SourceCommand> commands = new ArrayList<>();
        long offset = start.offset();
        int database = start.database();
        boolean isInTransaction = false;
        boolean asksForAck = false;
        roomBytes = maxTransactionBytes;
        do {
            SourceCommand command = new SourceCommand(database, arguments());
            offset += RequestDecoder.sizeOf(command.arguments(), BorrowedValue.NONE);
            switch (command.name()) {
                case "MULTI" -> isInTransaction = true;
                case "EXEC" -> isInTransaction = false;
                case "SELECT" -> database = (int) Math.min(number("", command.word(1)), Integer.MAX_VALUE);
                case "REPLCONF" -> asksForAck = true;
                case "PING", "SCRIPT" -> {} // Redis 5 and 6 send SCRIPT LOAD, although scripts come as their effects
                default -> {
                    if (!command.isSlotChange()) {
                        commands.add(command);
                    }
                }
            }
        } while (isInTransaction);
        return new Unit(commands, new StreamPosition(start.replicationId(), offset, database), asksForAck);
    }

    private byte[][] arguments() throws IOException {
        byte[][] arguments = new byte[reserve(number("*", line()), ARGUMENT_OVERHEAD_BYTES)][];
        if (arguments.length == 0) {
            throw new ProtocolException("the source sends an empty command");
        }
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = new byte[reserve(number("$", line()), 1)];
            in.readNBytes(arguments[i], 0, arguments[i].length);
            if (requireMore(in.read()) != '\r' || requireMore(in.read()) != '\n') {
                throw new ProtocolException("the source sends an argument with a wrong length");
            }
        }
        return arguments;
    }

    private int reserve(long count, int bytesEach) throws UnfollowableException {
        if (count > roomBytes / bytesEach) {
            throw new UnfollowableException(
                    "the source has run a command or transaction of more than " + maxTransactionBytes + " bytes");
        }
        roomBytes -= count * bytesEach;
        return (int) count;
    }
}
