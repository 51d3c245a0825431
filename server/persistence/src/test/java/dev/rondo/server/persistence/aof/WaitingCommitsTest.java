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
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.config.Config;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.SnapshotWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replies that wait for the disk and, for some commits, also for replicas. */
class WaitingCommitsTest {
    /** A commit mode that waits only for commands named WAIT. Knows which of them have failed. */
    static final class Replicas implements CommitMode {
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
        public CommitPath path(Consumer<PendingCommit> pending) {
            return (effects, nowMs) -> {
                if (effects.command(0)[0][0] == 'W') {
                    pending.accept(new Named(Ascii.string(effects.command(0)[1]), failed));
                }
            };
        }
    }

    private record Named(String name, Set<String> failed) implements PendingCommit {
        @Override
        public boolean isDecided(boolean reevaluates) {
            return true;
        }

        @Override
        public boolean isConfirmed() {
            return !failed.contains(name);
        }

        @Override
        public String error(List<PendingCommit> request, boolean withTls) {
            return name;
        }
    }

    @TempDir
    Path folder;

    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final Replicas replicas = new Replicas();

    private Aof log(String appendOnly) throws Exception {
        Config config =
                new Config().set("save", "").set("appendonly", appendOnly).set("appendfsync", "always");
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
            CommitLedger one = new CommitLedger(commits);
            CommitLedger other = new CommitLedger(commits);
            replicas.failed.add("b");
            replicas.failed.add("e");
            commit(one, log, "SET", "x");
            commit(one, log, "WAIT", "a");
            int first = one.size();
            assertEquals(isOn ? 3 : 1, first);
            commit(one, log, "WAIT", "b");
            commit(one, log, "SET", "y");
            int second = one.size();
            commit(one, log, "WAIT", "c");
            int third = one.size();
            commit(one, log, "WAIT", "forgotten");
            one.truncate(third);
            commit(other, log, "WAIT", "d");
            int before = other.size();
            commit(one, log, "SET", "z");
            commit(one, log, "WAIT", "e");
            other.adopt(one.handOver(third));

            Condition ofOne = one.take();
            while (!ofOne.decide()) {
                Thread.sleep(1);
            }
            assertNull(ofOne.error(0, first));
            assertEquals("b", ofOne.error(first, second));
            assertNull(ofOne.error(second, third));
            assertEquals(0, one.size());
            int all = other.size();
            assertEquals(before + (isOn ? 3 : 1), all);
            Condition ofOther = other.take();
            while (!ofOther.reevaluate()) {
                Thread.sleep(1);
            }
            assertNull(ofOther.error(0, before));
            assertEquals("e", ofOther.error(before, all));
            log.end();
        }
    }
}
