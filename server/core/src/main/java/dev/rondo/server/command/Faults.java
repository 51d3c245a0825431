package dev.rondo.server.command;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs internal faults that end a request, and provides the error reply for the client. */
public final class Faults {
    private static final Logger log = LoggerFactory.getLogger(Faults.class);

    private Faults() {}

    /** Logs the fault and returns the text of the error reply. Works even if there is no memory for the log. */
    public static String report(byte[][] request, Throwable fault) {
        boolean outOfMemory = fault instanceof OutOfMemoryError;
        try {
            log.error("{} in {}", outOfMemory ? "Out of memory" : "Internal error", Ascii.string(request[0]), fault);
            return outOfMemory ? Errors.HEAP_EXHAUSTED : "ERR internal error: " + fault;
        } catch (OutOfMemoryError again) {
            return Errors.HEAP_EXHAUSTED;
        }
    }

    /** Does the work of a request and returns its reply, or the error of {@link #report} if it throws anything. */
    public static Consumer<ReplyWriter> replyOf(byte[][] request, Supplier<Consumer<ReplyWriter>> work) {
        try {
            return work.get();
        } catch (RuntimeException | Error e) {
            String error = report(request, e);
            return reply -> reply.error(error);
        }
    }
}
