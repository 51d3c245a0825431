package dev.rondo.server.cluster;

import dev.rondo.membership.bus.Cluster;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the cluster accepts this node or refuses it. The cluster accepts a node with the first slot table that names
 * it as a member. The thread that starts the node waits for the answer, which the membership thread reports.
 * Thread-safe.
 */
final class JoinOutcome {
    private static final Logger log = LoggerFactory.getLogger(JoinOutcome.class);
    /** How often a node logs that it still waits for the answer. */
    private static final long REMINDER_S = 10;

    private final NodeRuntime runtime;
    private final CountDownLatch answered = new CountDownLatch(1);
    private final Consumer<String> whenExpelled;
    private volatile @Nullable String refusal;
    private volatile Runnable preparation = () -> {};

    /** @param whenExpelled called if the cluster refuses this node after it has accepted it */
    JoinOutcome(NodeRuntime runtime, Consumer<String> whenExpelled) {
        this.runtime = runtime;
        this.whenExpelled = whenExpelled;
    }

    /** Sets what runs before this node serves its first slot. */
    void prepareWith(Runnable action) {
        preparation = action;
    }

    /**
     * Waits until the cluster accepts this node, however long this takes.
     *
     * @throws IOException with one sentence for the user if the cluster refuses this node, or after
     *     {@link #stopWaiting}
     */
    void await(Cluster bus) throws IOException, InterruptedException {
        while (!runtime.await(answered::await, TimeUnit.SECONDS.toNanos(REMINDER_S))) {
            log.warn("This node does not serve yet: it waits for a slot table from node {}", bus.coordinator());
        }
        if (refusal != null) {
            throw new IOException(refusal);
        }
    }

    /** Called when a slot table names this node, before the node serves any slot of that table. */
    void prepare() {
        if (answered.getCount() > 0) {
            preparation.run();
        }
    }

    /** Called when a slot table that names this node has taken effect here. */
    void accepted() {
        answered.countDown();
    }

    /** Called when the cluster refuses this node. */
    void refused(String sentence) {
        log.error("The cluster refuses this node: {}", sentence);
        refusal = sentence;
        boolean starting = answered.getCount() > 0;
        answered.countDown();
        if (!starting) {
            whenExpelled.accept(sentence);
        }
    }

    /** Ends {@link #await}, so that the node can stop. */
    void stopWaiting() {
        refusal = "stopped while it joined the cluster";
        answered.countDown();
    }
}
