package dev.rondo.server.consensus.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.Form;
import dev.rondo.server.consensus.data.MemoryCluster.Node;
import dev.rondo.server.consensus.data.MemoryCluster.Reply;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients get from a primary whose writes reach no majority. */
class ReplicatedHealthTest {
    private static final String LARGE_WRITE = "SET large " + "x".repeat(2000);

    @TempDir
    Path folder;

    private MemoryCluster group;

    private Node start(String mode) {
        return start(Form.REPLICATED, mode);
    }

    private Node start(Form form, String mode) {
        group = MemoryCluster.of(folder, form, mode);
        group.primary().run(0, "SET key old");
        group.heal();
        return group.primary();
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "replica", "raft"})
    void aPrimaryThatCannotReplicateHoldsWritesBackAndGivesWay(String mode) {
        Node old = start(mode);
        old.losesLargeMessages = true;
        old.run(0, LARGE_WRITE);
        group.until(() -> !old.pauseGate.isOpen());
        group.until(() -> old.term() == 0);
        assertTrue(old.pauseGate.isOpen());

        assertNotSame(old, group.primary());
        Reply write = group.primary().run(0, LARGE_WRITE + "y");
        group.until(write::mayLeave);
        assertNull(write.error());
        group.heal();
    }

    @Test
    void withoutASuccessorItRefusesWritesUntilItsLinksWork() {
        Node primary = start("async");
        long term = primary.term();
        CommitMode commits = primary.data.commits();
        Slot slot = primary.databases.get(0).slot(0);
        group.replicas().get(0).isCutOff = true;
        primary.losesLargeMessages = true;
        primary.run(0, LARGE_WRITE);

        group.until(() -> commits.replicas(slot) == 0);
        assertFalse(commits.mayWrite(slot));
        assertFalse(commits.mayFlush(List.of(slot)));
        assertTrue(primary.pauseGate.isOpen());

        primary.losesLargeMessages = false;
        group.until(() -> commits.mayWrite(slot) && commits.replicas(slot) == 1);
        assertEquals(term, primary.term());
    }

    @Test
    void anEntryThatHoldsUpTheHeartbeatsCountsAsABlockedLeadership() {
        Node old = start("async");
        old.isCutOff = true;
        old.run(0, LARGE_WRITE);
        group.primary();
        old.isCutOff = false;
        old.losesLargeMessages = true;
        group.until(() -> old.raft.blockedLeaderships() == 1);
    }

    @ParameterizedTest
    @CsvSource({"REPLICATED, async", "SHARDED, raft"})
    void aFormerPrimaryWithAFullDiskRollsBackAndMakesRoom(Form form, String mode) {
        Node old = start(form, mode);
        old.isCutOff = true;
        old.run(0, "SET lost x");
        group.primary().run(0, "SET key new");
        old.hasFullDisk = true;
        old.wantsCheckpoint = true;
        old.isCutOff = false;
        group.until(() -> !old.wantsCheckpoint);
        assertFalse(old.contents().containsKey("0:lost"));

        group.until(group.primary().run(0, LARGE_WRITE)::mayLeave);
        group.until(() ->
                group.primary().data.commits().replicas(old.databases.get(0).slotOf(group.keyOf("key"))) == 1);
        assertFalse(old.contents().containsKey("0:large"));
        old.hasFullDisk = false;
        group.heal();
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void inModeRaftALocalReadNeverShowsAWriteThatIsRolledBack(Form form) throws Exception {
        Node old = start(form, "raft");
        old.readsLocally = true;
        old.isCutOff = true;
        old.scripts.cache().define(Ascii.bytes("return 1"), false); // its record changes no key
        assertEquals(0, old.run(0, "GET key").commits(), "it may be stale");

        old.run(0, "SET key lost");
        Reply atPrimary = old.run(0, "GET key");
        group.until(() -> old.term() == 0);
        List<Reply> reads = new ArrayList<>(List.of(atPrimary, old.run(0, "GET key")));
        if (form == Form.REPLICATED) { // a sharded cluster counts only the slots that a node serves
            reads.add(old.run(0, "DBSIZE"));
        }
        reads.forEach(read -> assertFalse(read.mayLeave()));

        group.primary().run(0, "SET key new");
        group.heal();
        for (Reply read : reads) {
            assertTrue(read.mayLeave());
            assertEquals(
                    form == Form.SHARDED ? "MOVED " + KeySlot.of(group.keyOf("key")) : RaftCommits.UNCONFIRMED_READ,
                    read.error());
        }
        assertEquals(0, old.run(0, "GET key").commits());
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void aLocalReadSucceedsIfALaterTermCommitsTheWrite(Form form) {
        Node old = start(form, "raft");
        old.readsLocally = true;
        group.nodes.forEach(node -> node.isCutOff = true);
        old.run(0, "SET key kept");
        Reply read = old.run(0, "GET key");
        group.until(() -> old.term() == 0);
        assertFalse(read.mayLeave());

        old.isCutOff = false;
        group.nodes.get(group.nodes.indexOf(old) == 0 ? 1 : 0).isCutOff = false;
        group.until(read::mayLeave);
        assertNull(read.error());
    }
}
