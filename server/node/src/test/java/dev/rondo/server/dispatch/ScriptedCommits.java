package dev.rondo.server.dispatch;

import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.ReplicaCondition;
import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A commit mode in which commits have names, and the test decides their results. As with real replicas, the results of
 * a batch become known together, unless {@link ReplicaCondition#decideEach} is called.
 */
final class ScriptedCommits implements CommitMode, CommitRules {
    static final long TIMEOUT_MS = 3_600_000;

    volatile WithoutReplicas withoutReplicas = WithoutReplicas.REFUSE;
    /** Called once, during the next check that follows an acknowledgement. */
    volatile @Nullable Runnable inTheMiddle;
    /** Called once, during the next check without an acknowledgement, such as the first check of a batch. */
    volatile @Nullable Runnable inTheFirstLook;
    /** Number of checks after an acknowledgement, and of checks without one. */
    final AtomicInteger decided = new AtomicInteger();

    final AtomicInteger reconsidered = new AtomicInteger();
    private final CommitStats stats = new CommitStats();
    private final Map<String, ReplicaCondition.State> outcomes = new ConcurrentHashMap<>();
    private final List<String> failing = new CopyOnWriteArrayList<>();
    private final List<Runnable> loops = new CopyOnWriteArrayList<>();

    /** Sets the result of a commit. Nobody is notified. */
    void decided(String commit, ReplicaCondition.State outcome) {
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
    public CommitLedger newLedger(Runnable progress) {
        loops.add(progress);
        return new Ledger();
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

    /** The commits of one event loop, by name. */
    final class Ledger implements CommitLedger {
        private final List<String> noted = new ArrayList<>();

        void note(String commit) {
            noted.add(commit);
        }

        @Override
        public void commit(Effects effects, long nowMs) {
            throw new AssertionError("commits are noted by name");
        }

        @Override
        public int size() {
            return noted.size();
        }

        @Override
        public void truncate(int newSize) {
            noted.subList(newSize, noted.size()).clear();
        }

        @Override
        public PendingCommits handOver(int kept) {
            throw new AssertionError("there is one event loop");
        }

        @Override
        public void adopt(PendingCommits commits) {
            throw new AssertionError("there is one event loop");
        }

        @Override
        public ReplicaCondition take() {
            List<String> taken = List.copyOf(noted);
            noted.clear();
            return new Batch(taken);
        }
    }

    private final class Batch implements ReplicaCondition {
        private final List<String> commits;
        private final State[] states;

        Batch(List<String> commits) {
            this.commits = commits;
            this.states = new State[commits.size()];
            Arrays.fill(states, State.WAITING);
        }

        @Override
        public boolean decide() {
            decided.incrementAndGet();
            Runnable middle = inTheMiddle;
            inTheMiddle = null;
            if (middle != null) {
                middle.run();
            }
            return outcomes.keySet().containsAll(commits) && decideEach();
        }

        @Override
        public boolean reconsider() {
            reconsidered.incrementAndGet();
            Runnable middle = inTheFirstLook;
            inTheFirstLook = null;
            if (middle != null) {
                middle.run();
            }
            if (commits.stream().anyMatch(failing::contains)) {
                throw new IllegalStateException("as the test wants");
            }
            return outcomes.keySet().containsAll(commits) && decideEach();
        }

        @Override
        public boolean decideEach() {
            for (int i = 0; i < states.length; i++) {
                states[i] = outcomes.getOrDefault(commits.get(i), State.WAITING);
            }
            return !Arrays.asList(states).contains(State.WAITING);
        }

        @Override
        public State state(int commit) {
            return states[commit];
        }

        @Override
        public CommitMode mode() {
            return ScriptedCommits.this;
        }
    }
}
