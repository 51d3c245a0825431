package dev.rondo.server.types.hash;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** The fields that a request names, as a view of its arguments. */
final class NamedFields extends AbstractList<byte[]> {
    private final byte[][] arguments;
    private final int first;
    private final int size;
    private final int step;

    /** {@code step} is 2 if a value follows each field, and otherwise 1. */
    NamedFields(Call call, int first, int size, int step) {
        this.arguments = call.arguments();
        this.first = first;
        this.size = size;
        this.step = step;
    }

    /** Parses a request that has only the word FIELDS, a number and the fields after its key. */
    static NamedFields afterKey(Call call) {
        if (!Arguments.is(call.argument(2), "fields")) {
            throw new CommandException("ERR Mandatory argument FIELDS is missing or not at the right position");
        }
        long count = Arguments.toLong(
                call.argument(3), 1, Long.MAX_VALUE, "ERR Number of fields must be a positive integer");
        if (count != call.count() - 4) {
            throw new CommandException("ERR The `numfields` parameter must match the number of arguments");
        }
        return new NamedFields(call, 4, (int) count, 1);
    }

    @Override
    public byte[] get(int index) {
        return arguments[first + Objects.checkIndex(index, size) * step];
    }

    /** The value that follows a field. */
    byte[] value(int index) {
        return arguments[first + index * step + 1];
    }

    @Override
    public int size() {
        return size;
    }

    /** The arguments from the first field to the last field or value. */
    List<byte[]> arguments() {
        return Arrays.asList(arguments).subList(first, first + size * step);
    }
}
