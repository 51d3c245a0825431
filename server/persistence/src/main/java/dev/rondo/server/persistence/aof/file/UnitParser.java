package dev.rondo.server.persistence.aof.file;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads units from an AOF: single commands and transactions. Consumes SELECT, MULTI and EXEC. Allocates memory only for
 * bytes that the file has, whatever lengths it claims. Used by one thread at a time.
 */
final class UnitParser {
    /** Begins a comment, within a transaction, with the version of the next command. */
    static final String VERSION = "#VERSION ";

    /** Maximum length of a comment with its line break, as in Redis (AOF_ANNOTATION_LINE_MAX_LEN). */
    private static final int MAX_COMMENT_BYTES = 1023;

    private static final int MAX_DIGITS = 10;
    private static final int MAX_ARRAY = Integer.MAX_VALUE - 16;
    private static final int MIN_ARGUMENT_BYTES = 6;
    private static final int FIRST_ARRAY_ARGUMENTS = 1024;

    private final AofInput in;
    private int database;

    UnitParser(AofInput in) {
        this.in = in;
    }

    /** Reads the next unit. The list is empty if it only selects a database. */
    List<AofCommand> unit(boolean isOwn) throws IOException, UnreadableException {
        List<AofCommand> unit = new ArrayList<>(1);
        boolean isTransaction = false;
        do {
            long version = 0;
            while (isTransaction && in.peek() == '#') {
                String line = comment();
                if (BlockHeader.isIntact(line)) {
                    throw new UnreadableException("a transaction without its end", false);
                }
                version = line.startsWith(VERSION) ? version(line) : version;
            }
            long offset = in.position();
            byte[][] command = command();
            if (isWord(command, "multi")) {
                if (isTransaction) {
                    throw new UnreadableException("MULTI within a transaction", false);
                }
                isTransaction = true;
            } else if (isWord(command, "exec")) {
                if (!isTransaction) {
                    throw new UnreadableException("EXEC without MULTI", false);
                }
                isTransaction = false;
            } else if (command.length == 2 && Ascii.equalsIgnoreCase(command[0], "select")) {
                select(command[1]);
            } else {
                unit.add(new AofCommand(offset, database, command, version, isOwn));
            }
        } while (isTransaction);
        return unit;
    }

    private static long version(String line) throws UnreadableException {
        try {
            return Long.parseLong(line.substring(VERSION.length()).strip());
        } catch (NumberFormatException e) {
            throw new UnreadableException("a damaged version", false);
        }
    }

    private static boolean isWord(byte[][] command, String lowerCaseWord) {
        return command.length == 1 && Ascii.equalsIgnoreCase(command[0], lowerCaseWord);
    }

    private void select(byte[] number) throws UnreadableException {
        long value = Ascii.isLong(number) ? Ascii.toLong(number) : -1;
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new UnreadableException("SELECT of an invalid database", false);
        }
        database = (int) value;
    }

    /**
     * Reads a line that begins with '#', and returns it with its line break. Unlike Redis, refuses control characters:
     * a power failure can leave a line with zeros in it, which would hide the {@link BlockHeader}.
     */
    String comment() throws IOException, UnreadableException {
        StringBuilder line = new StringBuilder();
        int next;
        do {
            if (line.length() == MAX_COMMENT_BYTES) {
                throw new UnreadableException("a comment is too long", false);
            }
            next = next();
            if (next < ' ' && next != '\r' && next != '\n' && next != '\t') {
                throw new UnreadableException("a comment with control characters", false);
            }
            line.append((char) next);
        } while (next != '\n');
        return line.toString();
    }

    private byte[][] command() throws IOException, UnreadableException {
        int count = number('*');
        if (count == 0) {
            throw new UnreadableException("a command without a name", false);
        }
        if ((long) count * MIN_ARGUMENT_BYTES > in.remaining()) {
            throw cut();
        }
        byte[][] arguments = new byte[Math.min(count, FIRST_ARRAY_ARGUMENTS)][];
        for (int i = 0; i < count; i++) {
            if (i == arguments.length) {
                arguments = Arrays.copyOf(arguments, (int) Math.min(count, 2L * i));
            }
            int length = number('$');
            if (length > in.remaining()) {
                throw cut();
            }
            arguments[i] = in.read(length);
            expect('\r');
            expect('\n');
        }
        return arguments;
    }

    private int number(char type) throws IOException, UnreadableException {
        expect(type);
        long value = 0;
        int digits = 0;
        int next = next();
        while (next >= '0' && next <= '9' && digits < MAX_DIGITS) {
            value = 10 * value + next - '0';
            digits++;
            next = next();
        }
        if (next != '\r' || digits == 0 || value > MAX_ARRAY) {
            throw new UnreadableException("an invalid length", false);
        }
        expect('\n');
        return (int) value;
    }

    private void expect(char expected) throws IOException, UnreadableException {
        int next = next();
        if (next != expected) {
            throw new UnreadableException(String.format("byte 0x%02x instead of 0x%02x", next, (int) expected), false);
        }
    }

    private int next() throws IOException, UnreadableException {
        int next = in.read();
        if (next == AofInput.END) {
            throw cut();
        }
        return next;
    }

    private static UnreadableException cut() {
        return new UnreadableException("the file ends within a command", true);
    }
}
