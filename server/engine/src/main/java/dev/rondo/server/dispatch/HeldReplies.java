package dev.rondo.server.dispatch;

import dev.rondo.server.client.UnconfirmedReads.Read;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Hold;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replies of one event loop that wait for a {@link Condition}, such as that replicas have confirmed the writes. All
 * replies to one read from a connection wait together and are sent together. After the timeout, the condition decides
 * which of them become errors. Confined to the event loop, except {@link #progress}.
 */
final class HeldReplies {
    private static final Logger log = LoggerFactory.getLogger(HeldReplies.class);
    /** Interval of the checks for events without a notification, such as a new replica of a slot or a timeout. */
    private static final long LOOK_MS = 10;
    /** Approximate memory use of one commit and its request. */
    private static final int COMMIT_BYTES = 48;

    /** The place of a reply in the bytes of its batch, and the range of its commits. */
    private record Reply(
            int from,
            int to,
            int firstCommit,
            int nextCommit,
            @Nullable Read read) {}

    private final CommitMode mode;
    private final CommitLedger ledger;
    private final CommitRules rules;
    private final CommitStats stats;
    private final LongSupplier nanoTime;
    private final Consumer<String> errors;
    /** The requests of the current batch that have commits. */
    private List<Reply> current = new ArrayList<>();

    private List<Batch> waiting = new ArrayList<>();
    /** Whether any replies wait. Read by the threads that report acknowledgements. */
    private volatile boolean isWaiting;

    private final AtomicBoolean looking = new AtomicBoolean();
    private boolean alarmed;
    private boolean isRoundOpen;
    /** Set by the first batch with commits. */
    private volatile @Nullable ScheduledExecutorService loop;

    private HeldReplies(CommitMode mode, LongSupplier nanoTime, Consumer<String> errors) {
        this.mode = mode;
        this.ledger = new CommitLedger(mode);
        this.rules = mode.rules();
        this.stats = mode.stats();
        this.nanoTime = nanoTime;
        this.errors = errors;
    }

    /** @param errors called with the error of each reply that became an error */
    static HeldReplies of(CommitMode mode, LongSupplier nanoTime, Consumer<String> errors) {
        HeldReplies held = new HeldReplies(mode, nanoTime, errors);
        mode.whenProgressed(held::progress);
        return held;
    }

    /** The commit path for the event loop's writes. */
    CommitLedger ledger() {
        return ledger;
    }

    // ---- a batch of requests ----

    /** Starts a new batch, and forgets all commits recorded so far. */
    void beginBatch() {
        ledger.truncate(0);
        current.clear();
    }

    /**
     * Called after a request. Its reply is {@code reply[from..to)}, and its commits start at {@code firstCommit}.
     *
     * @param read null unless the reply can become a redirection
     */
    void answered(int from, int to, int firstCommit, @Nullable Read read) {
        if (ledger.size() == firstCommit) {
            return;
        }
        if (from == to) { // there is no reply that must wait
            ledger.truncate(firstCommit);
            return;
        }
        current.add(new Reply(from, to, firstCommit, ledger.size(), read));
    }

    /**
     * Takes the replies of the batch if one of them must wait or has become an error. Otherwise returns null, and the
     * connection sends {@code reply} as it is.
     */
    @Nullable Hold hold(Connection connection, ReplyWriter reply) {
        if (ledger.size() == 0) {
            return null;
        }
        int commits = ledger.size();
        Condition condition = ledger.take();
        List<Reply> written = current;
        current = new ArrayList<>();
        if (loop == null) {
            loop = connection.loop();
        }
        long deadlineNs = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(rules.timeoutMs());
        Batch batch = new Batch(connection, condition, commits, written, reply.pieces(), deadlineNs);
        isWaiting = true; // set before the check, so that progress() reacts to later acknowledgements
        if (!condition.reevaluate() || batch.waitsForOrder()) {
            stats.held.increment();
            waiting.add(batch);
            endRoundSoon(connection);
            alarm();
            return batch;
        }
        isWaiting = !waiting.isEmpty();
        return batch.settle() ? batch : null;
    }

    // ---- waiting ----

    /** An event loop runs its tasks when it has read all its sockets. */
    private void endRoundSoon(Connection connection) {
        if (!isRoundOpen) {
            isRoundOpen = true;
            connection.loop().execute(() -> {
                isRoundOpen = false;
                mode.endRound();
            });
        }
    }

    /** Called on any thread when commits may have been confirmed. */
    private void progress() {
        ScheduledExecutorService executor = loop;
        if (isWaiting && executor != null && !looking.get() && looking.compareAndSet(false, true)) {
            try {
                executor.execute(() -> {
                    looking.set(false); // before the check, so that later acknowledgements schedule another one
                    look(false);
                });
            } catch (RejectedExecutionException e) { // the node stops, and its clients are gone
                loop = null;
            }
        }
    }

    private void alarm() {
        ScheduledExecutorService executor = loop;
        if (!alarmed && executor != null) {
            try {
                executor.schedule(
                        () -> {
                            alarmed = false;
                            look(true);
                        },
                        LOOK_MS,
                        TimeUnit.MILLISECONDS);
                alarmed = true;
            } catch (RejectedExecutionException e) { // the node is stopping, and its clients are gone
                loop = null;
            }
        }
    }

    /**
     * Releases the replies that no longer have to wait.
     *
     * @param reevaluating whether to consider the present replicas of the slots too, not only acknowledgements
     */
    private void look(boolean reevaluating) {
        if (waiting.isEmpty()) {
            return;
        }
        long nowNs = nanoTime.getAsLong();
        Set<Connection> free = new LinkedHashSet<>();
        List<Batch> before = waiting;
        waiting = new ArrayList<>();
        for (Batch batch : before) {
            if (!batch.connection.isOpen()) {
                continue; // the client is gone
            }
            try {
                if (isOver(batch, reevaluating, nowNs)) {
                    batch.settle();
                    free.add(batch.connection);
                } else {
                    waiting.add(batch);
                }
            } catch (RuntimeException | Error e) { // the other clients must still get their replies
                log.error(
                        "It can't be decided whether the writes of {} are confirmed",
                        batch.connection.remoteAddress(),
                        e);
                batch.connection.close();
            }
        }
        stats.held.add(waiting.size() - before.size());
        isWaiting = !waiting.isEmpty();
        free.forEach(Connection::releaseHeld);
        if (isWaiting) {
            alarm();
        }
    }

    private static boolean isOver(Batch batch, boolean reevaluating, long nowNs) {
        boolean decided = reevaluating ? batch.condition.reevaluate() : batch.condition.decide();
        return decided && !batch.waitsForOrder() || nowNs - batch.deadlineNs >= 0 && !batch.condition.outlastsTimeout();
    }

    /** The replies to one batch of requests from a connection. */
    private final class Batch implements Hold {
        final Connection connection;
        final Condition condition;
        private final int commits;
        final long deadlineNs;
        private final List<Reply> spans;
        private List<byte[]> replies; // large values are not copied
        private boolean settled;

        Batch(
                Connection connection,
                Condition condition,
                int commits,
                List<Reply> spans,
                List<byte[]> replies,
                long deadlineNs) {
            this.connection = connection;
            this.condition = condition;
            this.commits = commits;
            this.spans = spans;
            this.replies = replies;
            this.deadlineNs = deadlineNs;
        }

        @Override
        public boolean isSettled() {
            return settled;
        }

        @Override
        public List<byte[]> replies() {
            return replies;
        }

        @Override
        public int sizeBytes() {
            long bytes = (long) commits * COMMIT_BYTES;
            for (byte[] piece : replies) {
                bytes += piece.length;
            }
            return (int) Math.min(bytes, Integer.MAX_VALUE);
        }

        /** Whether a read waits for another request of its client: an earlier read, or a later write. */
        boolean waitsForOrder() {
            boolean isFirstRead = true;
            for (Reply each : spans) {
                if (each.read != null) {
                    if (isFirstRead && !each.read.isNext()
                            || condition.redirects(each.firstCommit, each.nextCommit) && each.read.awaitsLaterWrite()) {
                        return true;
                    }
                    isFirstRead = false;
                }
            }
            return false;
        }

        /**
         * Lets the replies be sent, whether their writes are confirmed or not. Replaces some with errors, as the
         * condition says. Returns whether it has replaced any.
         */
        boolean settle() {
            settled = true;
            condition.reevaluate();
            ReplyWriter out = null;
            int done = 0;
            for (Reply each : spans) {
                String unmet = condition.error(each.firstCommit, each.nextCommit, connection.usesTls());
                String error = each.read == null ? unmet : each.read.settle(unmet);
                if (error != null) {
                    errors.accept(error);
                    out = out == null ? ReplyWriter.referring(0) : out;
                    copy(done, each.from, out);
                    out.countedError(error);
                    done = each.to;
                }
            }
            if (out != null) {
                copy(done, Integer.MAX_VALUE, out);
                replies = out.pieces();
            }
            return out != null;
        }

        /** Writes the replies between two positions. */
        private void copy(int from, int to, ReplyWriter out) {
            int position = 0;
            for (byte[] piece : replies) {
                int start = Math.max(from - position, 0);
                int end = Math.min(to - position, piece.length);
                if (start == 0 && end == piece.length) {
                    out.raw(piece);
                } else if (start < end) {
                    out.raw(piece, start, end - start);
                }
                position += piece.length;
            }
        }
    }
}
