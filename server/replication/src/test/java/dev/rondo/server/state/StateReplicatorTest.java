package dev.rondo.server.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.state.proto.StateProtos.StateStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Nodes on a simulated network, with simulated disks and time. */
class StateReplicatorTest {
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Letter(SimulatedNode from, NodeId to, StateStatus status) {}

    private final List<Letter> network = new ArrayList<>();
    private final SimulatedNode a = new SimulatedNode("a");
    private final SimulatedNode b = new SimulatedNode("b");
    private final SimulatedNode c = new SimulatedNode("c");
    private final List<SimulatedNode> nodes = new ArrayList<>(List.of(a, b, c));
    private Predicate<Letter> isLost = letter -> false;
    private long nowNs;

    private final class SimulatedNode implements StateReplicator.Environment {
        final String name;
        Identity identity;
        StateStore store;
        StateReplicator replicator;
        StateDocument disk = StateDocument.EMPTY;
        boolean isDiskFull;
        int side;

        SimulatedNode(String name) {
            this.name = name;
            restart();
        }

        void restart() {
            identity = new Identity(new NodeId(name.repeat(40)), nowNs + 1);
            store = new StateStore(() -> 1);
            store.update(empty -> disk);
            replicator = new StateReplicator(identity, store, this);
        }

        CompletableFuture<String> delete(String user, Requirement requirement) {
            store.put(StateKind.USER, Map.of(user, StateEntry.of(1, null)));
            return replicator.confirm(requirement, nowNs);
        }

        CompletableFuture<String> revoke(String user) {
            return delete(user, new Requirement.Revocations(document -> document.get(StateKind.USER, user) != null));
        }

        @Override
        public StateMembers members() {
            StateMembers members = new StateMembers(new LinkedHashMap<>(), new HashMap<>(), () -> true);
            for (SimulatedNode other : nodes) {
                if (other.side != side) {
                    members.away().put(other.identity.id(), other.name);
                } else if (other != this) {
                    members.present().put(other.identity, other.name);
                }
            }
            return members;
        }

        @Override
        public void send(NodeId to, StateStatus status) {
            network.add(new Letter(this, to, status));
        }

        @Override
        public void merge(StateDocument document, boolean isLate) {
            store.update(document::merge);
        }

        @Override
        public boolean save(StateMembers members) {
            disk = isDiskFull ? disk : store.document();
            return disk.equals(store.document());
        }
    }

    private void run(int steps) throws IOException {
        for (int i = 0; i < steps; i++) {
            nowNs += STEP_NS;
            nodes.forEach(node -> node.replicator.work(nowNs));
            network.removeIf(isLost);
            for (Letter letter : network) {
                for (SimulatedNode node : nodes) {
                    if (node.identity.id().equals(letter.to)) {
                        node.replicator.received(letter.from.identity, letter.status);
                    }
                }
            }
            network.clear();
        }
    }

    private String outcome(CompletableFuture<String> change) throws IOException {
        run((int) (StateReplicator.CONFIRM_TIMEOUT_NS / STEP_NS));
        return change.getNow("undecided");
    }

    @Test
    void onlyRevocationsNeedAMemberThatIsAway() throws IOException {
        assertEquals("", outcome(a.revoke("early")));
        c.side = 1;
        assertEquals("", outcome(a.revoke("early")));
        assertEquals("c is away", outcome(a.revoke("late")));
        assertEquals("c is away", outcome(b.revoke("late")));
        assertEquals(1, a.replicator.behind());
        assertEquals("", outcome(a.delete("x", new Requirement.Quorum())));
        assertEquals("", outcome(c.delete("y", new Requirement.OneDisk())));
        assertEquals("no majority has it on disk", outcome(c.delete("z", new Requirement.Quorum())));
        c.side = 0;
        assertEquals("", outcome(a.revoke("late")));
        assertEquals(0, a.replicator.behind());
    }

    @Test
    void aNodeWithAFullDiskAppliesARevocationAndDoesNotConfirmIt() throws IOException {
        b.isDiskFull = true;
        assertEquals("b can't write it to disk", outcome(a.revoke("alice")));
        assertEquals(a.disk, b.store.document());
        assertEquals("this node can't write it to disk", outcome(b.revoke("alice")));
        b.isDiskFull = false;
        assertEquals("", outcome(b.revoke("alice")));
    }

    @Test
    void constantChangesKeepNoRevocationOut() throws IOException {
        nodes.addAll(List.of(new SimulatedNode("d"), new SimulatedNode("e")));
        List<CompletableFuture<String>> revocations =
                nodes.stream().map(node -> node.revoke(node.name)).toList();
        for (int step = 1; step <= 50; step++) {
            for (SimulatedNode node : nodes) {
                node.store.put(StateKind.SCRIPT, Map.of(node.name + step, StateEntry.ofText(step, "")));
            }
            run(1);
        }
        revocations.forEach(each -> assertEquals("", each.getNow("undecided")));
    }

    @Test
    void aChangeGoesAroundABrokenLink() throws IOException {
        isLost = letter -> letter.from == c && letter.to.equals(a.identity.id());
        assertEquals("there is no answer from c", outcome(a.revoke("alice")));
        assertEquals(a.disk, c.disk);
    }

    @Test
    void aStartingNodeWaitsForADocumentHoweverLongItTakes() throws IOException {
        isLost = letter -> letter.status.hasDocument();
        outcome(a.revoke("alice"));
        assertFalse(c.replicator.catchUp(Long.MAX_VALUE));
        isLost = letter -> false;
        run(100);
        assertTrue(c.replicator.catchUp(0));
        assertEquals(a.disk, c.disk);
    }

    @Test
    void underAllFaultsAConfirmedRevocationIsOnEveryDiskAndTheNodesConverge() throws IOException {
        Random random = new Random(1);
        isLost = letter -> random.nextInt(10) == 0;
        List<Boolean> wereEverywhere = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            SimulatedNode node = nodes.get(random.nextInt(3));
            node.side = random.nextInt(8) / 7;
            node.isDiskFull = random.nextInt(8) == 0;
            if (random.nextInt(8) == 0) {
                node.restart();
            }
            String user = "u" + i;
            node.revoke(user).thenAccept(reason -> {
                if (reason.isEmpty()) {
                    wereEverywhere.add(nodes.stream().allMatch(each -> each.disk.get(StateKind.USER, user) != null));
                }
            });
            run(1 + random.nextInt(20));
        }
        assertTrue(wereEverywhere.size() > 50, "confirmed: " + wereEverywhere.size());
        assertFalse(wereEverywhere.contains(false));
        for (SimulatedNode node : nodes) {
            node.side = 0;
            node.isDiskFull = false;
        }
        run(200);
        assertEquals(List.of(a.disk, a.disk), List.of(b.disk, c.disk));
    }
}
