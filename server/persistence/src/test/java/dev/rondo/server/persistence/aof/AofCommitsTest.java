package dev.rondo.server.persistence.aof;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.config.Config;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.Storage;
import dev.rondo.server.persistence.aof.file.AofCommand;
import dev.rondo.server.persistence.snapshot.SnapshotSource;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log of a server without a cluster tells the clients' replies. */
public class AofCommitsTest {
    private static final Storage.Replay NOTHING = new Storage.Replay() {
        @Override
        public void load(List<byte[]> libraries) {}

        @Override
        public List<LostKeys.Name> lostKeys() {
            return List.of();
        }

        @Override
        public void run(AofCommand command, long nowMs) {}
    };

    public static final SnapshotSource NO_SCRIPTS = new SnapshotSource() {
        @Override
        public void betweenScripts(Runnable action) {
            action.run();
        }

        @Override
        public List<byte[]> libraries() {
            return List.of();
        }

        @Override
        public @Nullable SlotHistory history() {
            return null;
        }

        @Override
        public String libraryVersions(List<byte[]> libraries) {
            return "";
        }

        @Override
        public long changes() {
            return 0;
        }

        @Override
        public long nowMs() {
            return 1;
        }
    };

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"always", "everysec", "no"})
    void aWriteIsInTheFileWhenItsReplyMayLeave(String policy) throws Exception {
        Config config = new Config().set("appendonly", "yes").set("appendfsync", policy);
        for (String key : List.of("in a new log", "in a loaded log")) {
            Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
            Storage storage = new Storage(config, folder, databases, NO_SCRIPTS, isBehind -> {});
            storage.load(NOTHING, 1);
            CommitMode commits = storage.commits(new WaitingCommitsTest.Replicas());
            Semaphore progress = new Semaphore(0);
            commits.whenProgressed(progress::release);
            CommitLedger ledger = new CommitLedger(commits);
            Effects effects = new Effects();
            effects.begin(databases.get(0).slot(0));
            effects.add(new byte[][] {Ascii.bytes("INCR"), Ascii.bytes(key)});

            storage.aof().append(effects);
            ledger.commit(effects, 1);
            Condition condition = ledger.take();
            commits.endRound();
            while (!condition.decide()) {
                assertTrue(progress.tryAcquire(30, TimeUnit.SECONDS));
            }

            Path file = folder.resolve("appendonlydir/appendonly.aof.1.incr.aof");
            assertTrue(Ascii.string(Files.readAllBytes(file)).contains(key), key);
            assertNull(condition.error(0, 1));
            storage.close();
        }
    }
}
