package dev.rondo.server.command;

import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Replies of commands that choose random elements, such as SRANDMEMBER and HRANDFIELD. Pure functions. */
public final class RandomPicks {
    /** Maximum size of the reply to a negative count, which could otherwise request a reply of any length. */
    private static final int MAX_REPLY_BYTES = 64 << 20;

    private RandomPicks() {}

    /**
     * Writes {@code count} elements. Each of them is chosen independently, so they can repeat.
     *
     * @param perElement the number of replies that {@code writer} writes for one element
     */
    public static <T> void repeated(
            ReplyWriter reply, long count, int perElement, Supplier<T> picker, BiConsumer<ReplyWriter, T> writer) {
        int start = reply.size();
        if (count > MAX_REPLY_BYTES / perElement) {
            throw tooMany();
        }
        reply.array((int) count * perElement);
        for (long left = count; left > 0 && !reply.isCut(); left--) {
            writer.accept(reply, picker.get());
            if (reply.size() - start > MAX_REPLY_BYTES) {
                reply.truncate(start);
                throw tooMany();
            }
        }
    }

    /** Writes the given elements. */
    public static <T> void all(ReplyWriter reply, List<T> elements, int perElement, BiConsumer<ReplyWriter, T> writer) {
        reply.array(elements.size() * perElement);
        elements.forEach(element -> writer.accept(reply, element));
    }

    private static CommandException tooMany() {
        return new CommandException("ERR value is out of range");
    }
}
