package dev.rondo.server.persistence.aof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.config.Config;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.SnapshotWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replies that wait for the disk and, for some commits, also for replicas. */
class WaitingCommitsTest {
    /** A commit mode that waits only for commands named WAIT. Knows which of them have failed. */
    private static final class Replicas implements CommitMode {
        private final Set<String> failed = new TreeSet<>();

        @Override
        public CommitPath path() {
            return (effects, nowMs) -> {};
        }

        @Override
        public CommitRules rules() {
            throw new AssertionError();
        }

        @Override
        public int replicas(Slot slot) {
            return 0;
        }

        @Override
        public CommitStats stats() {
            return new CommitStats();
        }

        @Override
        public CommitLedger newLedger(Runnable progress) {
            return new Ledger();
        }

        private record Names(List<String> all) implements CommitLedger.PendingCommits {}

        private final class Ledger implements CommitLedger {
            private final List<String> names = new ArrayList<>();

            @Override
            public void commit(Effects effects, long nowMs) {
                if (effects.command(0)[0][0] == 'W') {
                    names.add(Ascii.string(effects.command(0)[1]));
                }
            }

            @Override
            public int size() {
                return names.size();
            }

            @Override
            public void truncate(int newSize) {
                names.subList(newSize, names.size()).clear();
            }

            @Override
            public PendingCommits handOver(int kept) {
                Names pendingCommits = new Names(List.copyOf(names.subList(kept, names.size())));
                truncate(kept);
                return pendingCommits;
            }

            @Override
            public void adopt(PendingCommits commits) {
                names.addAll(((Names) commits).all);
            }

            @Override
            public Condition take() {
                List<String> taken = List.copyOf(names);
                names.clear();
                return new Condition() {
                    @Override
                    public boolean decide() {
                        return true;
                    }

                    @Override
                    public boolean reconsider() {
                        return true;
                    }

                    @Override
                    public boolean decideEach() {
                        return true;
                    }

                    @Override
                    public @Nullable String error(int first, int next, boolean withTls) {
                        return taken.subList(first, next).stream()
                                .filter(failed::contains)
                                .findAny()
                                .orElse(null);
                    }
                };
            }
        }
    }

    @TempDir
    Path folder;

    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final Replicas replicas = new Replicas();

    private Aof log(String appendOnly) throws Exception {
        Config config = new Config().set("appendonly", appendOnly).set("appendfsync", "always");
        SnapshotWriter snapshots = new SnapshotWriter(config, databases, AofCommitsTest.NO_SCRIPTS);
        Aof log = new Aof(NodeRuntime.system(), config, folder, snapshots, isBehind -> {});
        if (appendOnly.equals("yes")) {
            log.rewrites().run();
        }
        return log;
    }

    private void commit(CommitLedger ledger, Aof log, String name, String key) {
        Effects effects = new Effects();
        effects.begin(databases.get(0).slot(0));
        effects.add(new byte[][] {Ascii.bytes(name), Ascii.bytes(key)});
        log.append(effects);
        ledger.commit(effects, 1);
    }

    @Test
    void eachRequestLearnsOfItsOwnCommits() throws Exception {
        for (String appendOnly : List.of("yes", "no")) {
            Aof log = log(appendOnly);
            boolean isOn = appendOnly.equals("yes");
            AofCommits commits = new AofCommits(log, replicas);
            CommitLedger one = commits.newLedger(() -> {});
            CommitLedger other = commits.newLedger(() -> {});
            replicas.failed.add("b");
            replicas.failed.add("e");
            commit(one, log, "SET", "x");
            commit(one, log, "WAIT", "a");
            int first = one.size();
            assertEquals(isOn ? 2 : 1, first);
            commit(one, log, "WAIT", "b");
            commit(one, log, "SET", "y");
            int second = one.size();
            commit(one, log, "WAIT", "c");
            commit(one, log, "WAIT", "forgotten");
            one.truncate(second + 1);
            commit(other, log, "WAIT", "d");
            int before = other.size();
            commit(one, log, "SET", "z");
            commit(one, log, "WAIT", "e");
            other.adopt(one.handOver(second + 1));

            Condition ofOne = one.take();
            while (!ofOne.decide()) {
                Thread.sleep(1);
            }
            assertNull(ofOne.error(0, first));
            assertEquals("b", ofOne.error(first, second));
            assertNull(ofOne.error(second, second + 1));
            assertEquals(0, one.size());
            Condition ofOther = other.take();
            while (!ofOther.decideEach()) {
                Thread.sleep(1);
            }
            assertNull(ofOther.error(0, before));
            assertEquals("e", ofOther.error(before, before + (isOn ? 2 : 1)));
            log.end();
        }
    }
}
