package dev.rondo.server.cluster.shard;

import static dev.rondo.server.memory.EvictionPolicy.ALLKEYS_LRU;
import static dev.rondo.server.memory.EvictionPolicy.NOEVICTION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.proto.AllowanceProtos.Report;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.eviction.Evictor;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EvictionPolicy;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three nodes. Each serves the slot with its number, and the next node is the replica. Node 0 has slot 3 alone. */
class OwnerLimitsTest {
    private final List<Node> nodes = IntStream.range(0, 3).mapToObj(Node::new).toList();
    private final List<Member> members = nodes.stream().map(node -> node.member).toList();
    private final Node small = nodes.get(1);
    private long nowNs;
    private long keyBytes;

    private final class Node {
        final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.ABSENT, BuiltIns.TYPES);
        final NodeMemory memory = databases.memory();
        final Member member;
        final WriteAllowances allowances;
        final Evictor evictor;

        Node(int number) {
            member = new Member(new NodeId(Integer.toString(number).repeat(40)), 1, "host", 1, 2, "", 1);
            allowances = new WriteAllowances(member, databases.get(0), this::send, () -> nowNs);
            Call call = new Call(
                    databases,
                    (effects, nowMs) -> {},
                    new CommandStats(0).newShard(),
                    new SplittableRandom(1),
                    new KeyspaceEvents(new Broker(Relay.NONE)));
            evictor = new Evictor(NodeRuntime.system(), call, () -> 1, () -> true);
            memory.limits().heapBytes(1L << 30);
        }

        void send(NodeId to, Report report) {
            nodes.get(to.hex().charAt(0) - '0').allowances.received(member.id(), report);
        }

        Slot slot(int index) {
            return databases.get(0).slot(index);
        }

        void hold(int index, Slot.Role role, int keys) {
            Slot slot = Locked.lock(slot(index));
            slot.clear();
            slot.become(role, keys > 0);
            IntStream.range(0, keys).forEach(i -> slot.add(Ascii.decimal(1000 + i), new byte[100]));
            slot.unlock();
        }

        void limit(int keys, EvictionPolicy policy) {
            memory.rules(new EvictionRules(keys * keyBytes, policy, 5, 10, 10, 1));
        }

        void evict() {
            evictor.makeRoom(Long.MAX_VALUE);
        }
    }

    @BeforeEach
    void eachSlotHasAHundredKeys() {
        for (int i = 0; i < 3; i++) {
            nodes.get(i).hold(i, Slot.Role.PRIMARY, 100);
            nodes.get((i + 1) % 3).hold(i, Slot.Role.REPLICA, 100);
            nodes.get(i).limit(0, ALLKEYS_LRU);
        }
        nodes.get(0).hold(3, Slot.Role.PRIMARY, 100);
        keyBytes = small.slot(1).bytes() / 100;
        exchange();
    }

    private SlotTable.Builder table(long epoch) {
        return SlotTable.builder(epoch, members)
                .owners(0, ids(0, 1))
                .owners(1, ids(1, 2))
                .owners(2, ids(2, 0))
                .owners(3, ids(0));
    }

    private List<NodeId> ids(int... numbers) {
        return IntStream.of(numbers).mapToObj(i -> members.get(i).id()).toList();
    }

    private void exchange() {
        nowNs += TimeUnit.MILLISECONDS.toNanos(100);
        nodes.forEach(node -> node.allowances.tick(table(1).build(), () -> members));
    }

    private void assertKeysAfterEvictions(Integer... bySlot) {
        nodes.forEach(Node::evict);
        assertEquals(
                List.of(bySlot),
                IntStream.range(0, 4)
                        .mapToObj(i -> nodes.get(i % 3).slot(i).size())
                        .toList());
    }

    @Test
    void primariesEvictOnlyFromTheSlotsOfTheFullOwner() {
        small.limit(160, ALLKEYS_LRU);
        exchange();
        assertKeysAfterEvictions(80, 80, 100, 100);
    }

    @Test
    void aQuickPrimaryDoesNotEvictTheShareOfASlowOne() {
        small.limit(160, ALLKEYS_LRU);
        for (int i = 0; i < 10; i++) {
            exchange();
            small.evict();
        }
        assertKeysAfterEvictions(80, 80, 100, 100);
    }

    @Test
    void deletionsThatAreUnderWayAreNotRequestedAgain() {
        small.limit(160, ALLKEYS_LRU);
        for (int i = 0; i < 10; i++) {
            exchange();
            assertKeysAfterEvictions(80, 80, 100, 100);
        }
    }

    @Test
    void primariesMakeRoomForAReplicaBeforeItArrives() {
        small.hold(0, Slot.Role.REPLICA, 0);
        small.limit(120, ALLKEYS_LRU);
        exchange();
        assertKeysAfterEvictions(60, 60, 100, 100);
    }

    @Test
    void aReplicaThatIsLargerThanItsPrimaryCountsWithItsOwnSize() {
        small.hold(0, Slot.Role.REPLICA, 150);
        small.limit(200, ALLKEYS_LRU);
        for (int i = 0; i < 2; i++) {
            nowNs += WriteAllowances.REPEAT_NS;
            exchange();
        }
        assertKeysAfterEvictions(70, 80, 100, 100);
    }

    @Test
    void aSlotDoesNotCountForItsOldAndItsNewPrimary() {
        small.limit(200, ALLKEYS_LRU);
        small.hold(0, Slot.Role.PRIMARY, 100);
        small.allowances.tick(table(2).owners(0, ids(1, 0)).owners(4, ids(0, 1)).build(), () -> members);
        assertKeysAfterEvictions(100, 100, 100, 100);
    }

    @Test
    void withoutEvictionOnlyTheSlotsOfTheFullOwnerRefuseWrites() {
        Node primary = nodes.get(0);
        primary.limit(0, NOEVICTION);
        small.limit(160, NOEVICTION);
        exchange();
        assertTrue(primary.memory.policy().isExhausted(0));
        assertFalse(primary.memory.policy().isExhausted(3));
        small.hold(0, Slot.Role.REPLICA, 0);
        exchange();
        assertFalse(primary.memory.policy().isExhausted(0), "a missing replica stops no write");
    }
}
