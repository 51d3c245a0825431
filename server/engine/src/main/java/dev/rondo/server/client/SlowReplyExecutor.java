package dev.rondo.server.client;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.TaskQueue;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.command.Faults;
import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.ReplyWriter;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * Writes long descriptions of the node, such as the reply to INFO, on a thread of its own. Clients ask for them too
 * seldom for the JVM to compile their code. So each one takes milliseconds, for which an event loop would keep all its
 * other clients waiting. Thread-safe.
 */
public final class SlowReplyExecutor implements AutoCloseable {
    /** With more requests waiting, the event loops write the replies. */
    public static final int MAX_WAITING = 1024;

    /** A longer request must not wait here, because no limit of a client counts its memory. */
    private static final int MAX_REQUEST_BYTES = 4096;

    /** About what an argument takes besides its bytes. */
    private static final int ARGUMENT_BYTES = 24;

    private final NodeRuntime runtime;
    private final ExecutorService thread;
    private final TaskQueue waiting;

    public SlowReplyExecutor(NodeRuntime runtime) {
        this.runtime = runtime;
        this.thread = runtime.newExecutor("reports", 1);
        this.waiting = new TaskQueue(thread, MAX_WAITING);
    }

    /**
     * Answers a command with a report. The client's next request waits for it.
     *
     * @param report writes exactly one reply. It may run on another thread after this method has returned, so it must
     *     not use {@code call}. Whatever it throws counts as a fault of the node, so the caller checks the arguments
     */
    public void answer(Call call, Consumer<ReplyWriter> report) {
        if (!call.mayWait() || isLong(call)) {
            report.accept(call.reply());
            return;
        }
        Job job = new Job(call.deferReply(), call.reply().isResp3(), report);
        if (!waiting.offer(job)) {
            job.run();
        }
        Client.of(call).connection().suspend(job::cancel);
    }

    private static boolean isLong(Call call) {
        long requestBytes = 0;
        for (byte[] argument : call.arguments()) {
            requestBytes += ARGUMENT_BYTES + argument.length;
        }
        return requestBytes > MAX_REQUEST_BYTES;
    }

    /** Drops the reports that still wait. */
    @Override
    public void close() {
        thread.shutdownNow();
    }

    private final class Job implements Runnable {
        private final DeferredCommand late;
        private final boolean isResp3;
        private final Consumer<ReplyWriter> report;
        private boolean isCancelled; // confined to the client's event loop

        Job(DeferredCommand late, boolean isResp3, Consumer<ReplyWriter> report) {
            this.late = late;
            this.isResp3 = isResp3;
            this.report = report;
        }

        void cancel() {
            isCancelled = true;
            waiting.remove(this);
        }

        @Override
        public void run() {
            long startNs = runtime.nanoTime();
            Consumer<ReplyWriter> answer = Faults.replyOf(late.arguments(), this::write);
            long tookNs = runtime.nanoTime() - startNs;
            Connection.unlessStopped(
                    () -> Client.of(late.caller()).connection().execute(() -> deliver(answer, tookNs)));
        }

        /** Writes the report, and returns what is left to do for the event loop. */
        private Consumer<ReplyWriter> write() {
            ReplyWriter own = new ReplyWriter();
            own.resp3(isResp3);
            report.accept(own);
            return reply -> reply.raw(own.array(), 0, own.size());
        }

        private void deliver(Consumer<ReplyWriter> answer, long tookNs) {
            if (!isCancelled) {
                late.tookElsewhere(tookNs);
                Client.of(late.caller()).connection().resume(reply -> late.answer(reply, answer));
            }
        }
    }
}
