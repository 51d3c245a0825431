package dev.rondo.server.dispatch;

import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.Slot;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A commit mode for one event loop, in which commits have names, and the test decides their results. */
final class ScriptedCommits implements CommitMode, CommitRules {
    static final long TIMEOUT_MS = 3_600_000;

    enum State {
        WAITING,
        CONFIRMED,
        /** The slot has no replica. */
        UNREPLICATED,
        /** Another node serves the slot. */
        LOST
    }

    volatile WithoutReplicas withoutReplicas = WithoutReplicas.REFUSE;
    /** Called once, during the next check that follows an acknowledgement. */
    final AtomicReference<@Nullable Runnable> inTheMiddle = new AtomicReference<>();
    /** Called once, during the next check without an acknowledgement, such as the first check of a batch. */
    final AtomicReference<@Nullable Runnable> inTheFirstLook = new AtomicReference<>();
    /** Number of checks after an acknowledgement, and of checks without one. */
    final AtomicInteger decided = new AtomicInteger();

    final AtomicInteger reconsidered = new AtomicInteger();
    private final CommitStats stats = new CommitStats();
    private final Map<String, State> outcomes = new ConcurrentHashMap<>();
    private final List<String> failing = new CopyOnWriteArrayList<>();
    private final List<Runnable> loops = new CopyOnWriteArrayList<>();

    private volatile Consumer<PendingCommit> ledger;

    /** Makes a commit. Called on the event loop. */
    void note(String commit) {
        ledger.accept(new Named(commit));
    }

    /** Sets the result of a commit. Nobody is notified. */
    void decided(String commit, State outcome) {
        outcomes.put(commit, outcome);
    }

    /** Makes checks of the commit fail with an exception. */
    void fails(String commit) {
        failing.add(commit);
    }

    /** Notifies all event loops of an acknowledgement. */
    void progress() {
        loops.forEach(Runnable::run);
    }

    @Override
    public CommitPath path() {
        return (effects, nowMs) -> {};
    }

    @Override
    public CommitRules rules() {
        return this;
    }

    @Override
    public int replicas(Slot slot) {
        return 1;
    }

    @Override
    public CommitPath path(Consumer<PendingCommit> pending) {
        ledger = pending;
        return path();
    }

    @Override
    public void whenProgressed(Runnable action) {
        loops.add(action);
    }

    @Override
    public CommitStats stats() {
        return stats;
    }

    @Override
    public long timeoutMs() {
        return TIMEOUT_MS;
    }

    @Override
    public WithoutReplicas withoutReplicas() {
        return withoutReplicas;
    }

    @Override
    public int minReplicas() {
        return 0;
    }

    private final class Named implements PendingCommit {
        private final String name;
        private boolean isLast = true; // of its batch
        private State state = State.WAITING;

        Named(String name) {
            this.name = name;
        }

        @Override
        public PendingCommit request(@Nullable PendingCommit previous) {
            if (previous instanceof Named before) {
                before.isLast = false;
            }
            return this;
        }

        @Override
        public boolean isDecided(boolean reevaluates) {
            if (isLast) {
                noteCheck(reevaluates);
            }
            if (reevaluates && failing.contains(name)) {
                throw new IllegalStateException("as the test wants");
            }
            state = outcomes.getOrDefault(name, State.WAITING);
            return state != State.WAITING;
        }

        @Override
        public boolean isConfirmed() {
            return state == State.CONFIRMED;
        }

        @Override
        public @Nullable String error(List<PendingCommit> request, boolean withTls) {
            if (withoutReplicas == WithoutReplicas.CONTINUE) {
                return null;
            }
            return state == State.LOST ? LOST_TO_ANOTHER : NOT_REPLICATED;
        }
    }

    private void noteCheck(boolean reevaluates) {
        (reevaluates ? reconsidered : decided).incrementAndGet();
        Runnable once = (reevaluates ? inTheFirstLook : inTheMiddle).getAndSet(null);
        if (once != null) {
            once.run();
        }
    }
}
