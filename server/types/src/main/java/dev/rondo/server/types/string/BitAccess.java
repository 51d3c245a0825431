package dev.rondo.server.types.string;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CallKeys;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Access to single bits of strings: checks offsets, and enlarges strings before a write.
 *
 * @param maxStringBytes maximum length of a string in bytes (proto-max-bulk-len)
 */
record BitAccess(LongSupplier maxStringBytes) {
    /** Parses the offset of a bit. */
    long offset(Call call, byte[] text) {
        return checked(call, Arguments.longOrNull(text));
    }

    /**
     * Parses the offset of a field with {@code bits} bits. After "#", the offset counts fields of this width, not bits.
     */
    long offset(Call call, byte[] text, int bits) {
        if (text.length == 0 || text[0] != '#') {
            return offset(call, text);
        }
        boolean number = Ascii.isLong(text, 1, text.length);
        return checked(call, number ? Ascii.toLong(text, 1, text.length) * bits : null);
    }

    /**
     * Rejects an invalid offset. A replay ignores the maximum length, because the primary has already accepted the
     * write.
     */
    private long checked(Call call, @Nullable Long offset) {
        if (offset == null || offset < 0 || !call.mustObey() && offset >> 3 >= maxStringBytes.getAsLong()) {
            throw new CommandException("ERR bit offset is not an integer or out of range");
        }
        return offset;
    }

    /** As {@link CallKeys#editString}, for the command's key and up to a bit. */
    static Entry edit(Call call, @Nullable Entry present, long lastBit) {
        return call.keys().editString(call.argument(1), present, (int) (lastBit >>> 3) + 1);
    }

    /** Publishes the event of written bits. */
    static void tell(Call call) {
        call.events().publish(EventClass.STRING, "setbit", call.argument(1));
    }
}
