package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.server.cluster.SimulatedCommands.State;
import dev.rondo.server.cluster.table.SimulatedMembers;
import dev.rondo.server.cluster.table.SimulatedNode;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitRules.WithoutReplicas;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How merges treat writes of a node that was cut off in commit mode {@code replica}. Its clock is an hour ahead, and
 * it returns with the newest slot table. The parameter is its place among the owners: 0 for the primary, 1 for the
 * replica.
 */
class UnconfirmedWritesTest {
    private static final int SLOT = 77;
    private static final long HOUR_MS = 3_600_000;
    private static final Map<String, String> ACKNOWLEDGED = Map.of("old", "1", "list", "12");

    private long nowNs = 1;
    private final SimulatedMembers cluster = new SimulatedMembers(new Random(1), new int[] {SLOT}, 2, () -> nowNs);
    private final SimulatedRules rules = new SimulatedRules();
    private final Map<SimulatedNode, CommitLedger> ledgers = new HashMap<>();
    private final List<SimulatedNode> members = new ArrayList<>();

    private void begin(int nodes) {
        for (int i = 0; i < nodes; i++) {
            members.add(start(i, new SimulatedDisk()));
        }
        regroup();
        acknowledge("SET old 1");
        acknowledge("APPEND list 1");
    }

    private SimulatedNode start(int number, SimulatedDisk disk) {
        SimulatedNode node = cluster.start(number, disk);
        ledgers.put(node, new CommitLedger(node.replication.replicaMode(rules)));
        return node;
    }

    private void kill(SimulatedNode node) {
        cluster.remove(node);
        members.remove(node);
    }

    private void restartMembers() {
        List<SimulatedNode> stopped = List.copyOf(members);
        stopped.forEach(this::kill);
        stopped.forEach(node -> members.add(start(SimulatedMembers.number(node), node.disk)));
        regroup();
    }

    private SimulatedNode restartAlone(SimulatedNode node) {
        kill(node);
        SimulatedNode again = start(SimulatedMembers.number(node), node.disk);
        cluster.planAlone(again);
        return again;
    }

    private void regroup() {
        cluster.viewChanged(members);
        settle();
    }

    private void settle() {
        for (int second = 0; second < 8; second++) {
            members.forEach(SimulatedNode::hear);
            cluster.bus.runUntilQuiet(members);
            members.forEach(cluster::report);
            cluster.plan(false, members);
            nowNs += 1_000_000_000L;
            members.forEach(SimulatedNode::tick);
        }
    }

    private SimulatedNode owner(int place) {
        return cluster.nodes.get(cluster.newest.owners(SLOT).get(place).id());
    }

    private PendingCommit write(SimulatedNode node, long clockErrorMs, String command) {
        Slot slot = node.keyspace.slot(SLOT);
        assertTrue(slot.isPrimary());
        byte[][] words = Stream.of(command.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
        return SimulatedCommands.commit(ledgers.get(node), slot, node.nowMs() + clockErrorMs, words);
    }

    private void acknowledge(String command) {
        assertEquals(State.CONFIRMED, SimulatedCommands.outcome(write(owner(0), 0, command), this::settle));
    }

    private SimulatedNode cutOff(int place) {
        SimulatedNode lone = owner(place);
        members.remove(lone);
        members.forEach(other -> cluster.bus.cut(lone.id(), other.id()));
        regroup();
        return lone;
    }

    /** Cuts a node off. The others acknowledge one write, and the node makes more writes than that. */
    private SimulatedNode diverge(int place) {
        begin(3);
        SimulatedNode lone = cutOff(place);
        acknowledge("APPEND list 2");
        cluster.planAlone(lone);
        Stream.of("FLUSH", "APPEND list refused", "SET new refused").forEach(each -> write(lone, HOUR_MS, each));
        return lone;
    }

    private void connect(SimulatedNode lone) {
        members.forEach(other -> cluster.bus.heal(lone.id(), other.id()));
        members.add(lone);
        cluster.adoptTableOf(lone);
    }

    private void takeBack(SimulatedNode lone) {
        cluster.planAlone(lone);
        connect(lone);
        regroup();
    }

    private void expect(Map<String, String> values) {
        assertEquals(2, cluster.newest.owners(SLOT).size());
        for (Member owner : cluster.newest.owners(SLOT)) {
            Map<String, String> contents = SimulatedCommands.contents(
                    cluster.nodes.get(owner.id()).keyspace.slot(SLOT));
            contents.replaceAll((key, text) -> text.substring(0, text.indexOf(' ')));
            assertEquals(values, contents);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theyAreDiscardedWhateverTheClocksSay(int place) {
        takeBack(diverge(place));

        expect(ACKNOWLEDGED);
    }

    @Test
    void theyAreDiscardedIfTheNodeHasNotNoticedTheCut() {
        begin(3);
        SimulatedNode lone = cutOff(0);
        PendingCommit rename = write(lone, HOUR_MS, "RENAME old list");
        acknowledge("APPEND list 2");

        connect(lone);
        regroup();

        expect(ACKNOWLEDGED);
        assertEquals(State.LOST, SimulatedCommands.outcome(rename, this::settle));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theyAreDiscardedIfThePrimaryOfTheOthersDiesAtTheReturn(int place) {
        SimulatedNode lone = diverge(place);

        kill(owner(0));
        takeBack(lone);

        expect(ACKNOWLEDGED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theyAreDiscardedIfTheOtherSideIsAloneTooInTheEnd(int place) {
        SimulatedNode lone = diverge(place);

        kill(owner(0));
        regroup();
        takeBack(lone);

        expect(ACKNOWLEDGED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theyAreDiscardedIfTheOthersHaveRestartedFromTheirLogs(int place) {
        SimulatedNode lone = diverge(place);

        restartMembers();
        takeBack(lone);

        expect(ACKNOWLEDGED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theyAreDiscardedIfAllNodesRestartFromTheirLogs(int place) {
        connect(diverge(place));

        restartMembers();

        expect(ACKNOWLEDGED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theyAreDiscardedIfTheNodeHasRestartedAndServedAlone(int place) {
        SimulatedNode again = restartAlone(diverge(place));
        write(again, HOUR_MS, "APPEND list again");

        takeBack(again);

        expect(ACKNOWLEDGED);
    }

    @ParameterizedTest(name = "{0} restarts")
    @ValueSource(ints = {1, 2})
    void theyAreDiscardedIfTheNodeHasCrashedBeforeItNoticedTheCut(int restarts) {
        begin(3);
        SimulatedNode lone = cutOff(0);
        acknowledge("APPEND list 2");
        for (int i = 0; i < restarts; i++) {
            write(lone, HOUR_MS, "APPEND list refused");
            write(lone, HOUR_MS, "SET new refused");
            lone = restartAlone(lone);
        }

        takeBack(lone);

        expect(ACKNOWLEDGED);
    }

    @ParameterizedTest(name = "without owner {0}")
    @ValueSource(ints = {0, 1})
    void aLongerLogDoesNotWinWhileTheOthersLackACopy(int missing) {
        begin(4);
        SimulatedNode lone = cutOff(0);
        acknowledge("APPEND list 2");
        write(lone, HOUR_MS, "APPEND list refused");
        write(lone, HOUR_MS, "SET new refused");
        kill(owner(missing));

        takeBack(restartAlone(lone));

        expect(ACKNOWLEDGED);
    }

    @Test
    void writesThatARestartedNodeHasAcknowledgedAloneAreMerged() {
        begin(3);
        SimulatedNode lone = restartAlone(cutOff(0));
        acknowledge("APPEND list 2");
        rules.withoutReplicas = WithoutReplicas.CONTINUE;
        write(lone, 0, "SET new 1");
        rules.withoutReplicas = WithoutReplicas.REFUSE;

        takeBack(lone);

        expect(Map.of("old", "1", "list", "12", "new", "1"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRestartedNodeWithTheLastCopyOfAcknowledgedWritesKeepsThem(int place) {
        SimulatedNode lone = diverge(place);
        SimulatedNode last = owner(0);
        kill(owner(1));
        members.add(restartAlone(last));

        takeBack(lone);

        expect(ACKNOWLEDGED);
    }

    /** Expiry removes keys in the same way. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anEvictionIsDiscardedToo(int place) {
        begin(3);
        SimulatedNode lone = cutOff(place);
        cluster.planAlone(lone);
        Slot slot = lone.keyspace.slot(SLOT);
        slot.lock();
        lone.evict(slot, slot.find(Ascii.bytes("old")));
        slot.unlock();

        takeBack(lone);

        expect(Map.of("old", "1", "list", "1"));
    }

    @Test
    void aKeyDoesNotComeBackAlthoughItsDeletionIsForgotten() {
        begin(3);
        SimulatedNode lone = cutOff(0);
        acknowledge("DEL list");
        nowNs += 2 * HOUR_MS * 1_000_000;
        settle();

        takeBack(lone);

        expect(Map.of("old", "1"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void ofTwoNodesOneKeepsAllItsWritesAndTheOtherNone(int place) {
        begin(2);
        SimulatedNode primary = owner(0);
        SimulatedNode replica = owner(1);
        SimulatedNode lone = cutOff(place);
        cluster.planAlone(lone);
        write(primary, 0, "RENAME old one");
        write(replica, HOUR_MS, "RENAME old other");

        takeBack(lone);

        expect(Map.of("one", "1", "list", "1"));
    }

    @Test
    void writesThatNeededNoReplicaAreMergedEvenAfterTheRulesHaveChanged() {
        begin(3);
        SimulatedNode lone = cutOff(0);
        acknowledge("APPEND list 2");
        rules.withoutReplicas = WithoutReplicas.CONTINUE;
        write(lone, 0, "SET new 1");
        rules.withoutReplicas = WithoutReplicas.REFUSE;

        takeBack(lone);

        expect(Map.of("old", "1", "list", "12", "new", "1"));
    }

    @Test
    void twoSidesThatBothAcknowledgeAreMergedKeyByKey() {
        begin(4);
        List<SimulatedNode> all = List.copyOf(members);
        List<SimulatedNode> owners = List.of(owner(0), owner(1));
        List<SimulatedNode> spare =
                all.stream().filter(node -> !owners.contains(node)).toList();
        for (int side = 0; side < 2; side++) {
            members.clear();
            members.addAll(List.of(owners.get(side), spare.get(side)));
            cluster.newest = owners.get(side).table;
            regroup();
            acknowledge("SET side" + side + " 1");
            acknowledge("APPEND list ,side" + side);
        }

        members.clear();
        members.addAll(all);
        regroup();

        expect(Map.of("old", "1", "side0", "1", "side1", "1", "list", "1,side1"));
    }
}
