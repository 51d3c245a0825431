package dev.rondo.server.command;

import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.stats.Guard;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes long descriptions of the node, such as the reply to INFO, on a thread of its own. Clients ask for them too
 * seldom for the JVM to compile their code. So each one takes milliseconds, for which an event loop would keep all its
 * other clients waiting. Thread-safe.
 */
public final class Reports implements AutoCloseable {
    /** With more requests waiting, the event loops write the replies. */
    public static final int MAX_WAITING = 1024;

    private static final Logger log = LoggerFactory.getLogger(Reports.class);

    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING),
            Reports::newThread,
            new ThreadPoolExecutor.CallerRunsPolicy());

    private static Thread newThread(Runnable task) {
        Thread made = new Thread(task, "reports");
        made.setDaemon(true);
        return made;
    }

    /**
     * Answers a command with a report. The client's next request waits for it. In a transaction or a script, the
     * calling thread writes the report.
     *
     * @param report writes exactly one reply. It may run on another thread after this method has returned, so it must
     *     not use {@code call}. It must change nothing
     */
    public void answer(Call call, Consumer<ReplyWriter> report) {
        if (!call.mayWait()) {
            report.accept(call.reply());
            return;
        }
        DeferredCommand late = call.deferReply();
        boolean isResp3 = call.reply().isResp3();
        thread.execute(() -> write(late, isResp3, report));
        call.client().connection().suspendMovable();
    }

    private static void write(DeferredCommand late, boolean isResp3, Consumer<ReplyWriter> report) {
        Connection connection = late.client().connection();
        if (!connection.isOpen()) {
            return;
        }
        long startNs = System.nanoTime();
        Consumer<ReplyWriter> answer = written(isResp3, report);
        long tookNs = System.nanoTime() - startNs;
        connection.resume(reply -> {
            late.took(tookNs);
            late.answer(reply, answer);
        });
    }

    /** Writes the report, and returns what is left to do for the event loop. */
    private static Consumer<ReplyWriter> written(boolean isResp3, Consumer<ReplyWriter> report) {
        try {
            ReplyWriter own = new ReplyWriter();
            own.resp3(isResp3);
            report.accept(own);
            return reply -> reply.raw(own.array(), 0, own.size());
        } catch (RuntimeException | Error e) {
            Guard.tell(log, "A report failed", e);
            return reply -> reply.error("ERR internal error: " + e);
        }
    }

    /** The reports that still wait are dropped. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
