package dev.rondo.server.cluster.routing;

import com.google.protobuf.ByteString;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotSetCodec;
import dev.rondo.membership.proto.PlacementProtos;
import dev.rondo.server.cluster.proto.ClaimProtos.Claim;
import java.io.IOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tells the other nodes for which slots clients may depend on this node. These are its claim: the slots that it serves,
 * its {@link FormerSlots}, and the slots of the shard channels that have subscribers here.
 *
 * <ul>
 *   <li>A message on a shard channel goes to every node that claims the slot. So a subscription outlives a move.
 *   <li>A node that starts asks for the last claim of its address, and takes it as former slots. So clients can depend
 *       on it across a restart or a crash.
 * </ul>
 *
 * <p>Messages can get lost, so they are repeated. Thread-safe.
 */
public final class SlotClaims {
    static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(5);
    /** The claim of a silent node is kept for this time at least. */
    private static final long MIN_KEPT_NS = 6 * REPEAT_NS;

    /** Nobody may change the set. */
    private record Heard(Identity from, BitSet slots, long atNs) {}

    private record Sent(Claim claim, long atNs) {}

    private final Member self;
    private final FormerSlots former;
    private final Supplier<BitSet> ownSlots;
    private final Supplier<List<Member>> reachable;
    private final BiConsumer<NodeId, Claim> send;
    private final LongSupplier nanoTime;
    private final Map<String, Heard> byAddress = new ConcurrentHashMap<>(); // changed under the monitor of this
    private final Map<Identity, Sent> sent = new HashMap<>(); // guarded by this
    private final Set<Identity> haveAnswered = new HashSet<>(); // guarded by this

    /**
     * @param ownSlots makes this node's claim
     * @param send must not block
     */
    public SlotClaims(
            Member self,
            FormerSlots former,
            Supplier<BitSet> ownSlots,
            Supplier<List<Member>> reachable,
            BiConsumer<NodeId, Claim> send,
            LongSupplier nanoTime) {
        this.self = self;
        this.former = former;
        this.ownSlots = ownSlots;
        this.reachable = reachable;
        this.send = send;
        this.nanoTime = nanoTime;
    }

    /** Called when a client learns the topology, or acts on what it knows of it. */
    public void noteClient() {
        if (former.markClients()) {
            tick();
        }
    }

    /** Sends what has changed, and forgets what is old. Must be called regularly. */
    public synchronized void tick() {
        long nowNs = nanoTime.getAsLong();
        former.expire();
        byAddress.values().removeIf(heard -> nowNs - heard.atNs > Math.max(MIN_KEPT_NS, former.timeoutNs()));
        Set<Identity> peers = peers();
        sent.keySet().retainAll(peers);
        haveAnswered.retainAll(peers);
        ByteString slots = peers.isEmpty() ? ByteString.EMPTY : encode(ownSlots.get());
        for (Identity peer : peers) {
            Claim claim = claimFor(peer, slots).build();
            Sent last = sent.get(peer);
            if (last == null || claim.getAsks() || !last.claim.equals(claim) || nowNs - last.atNs >= REPEAT_NS) {
                sent.put(peer, new Sent(claim, nowNs));
                send.accept(peer.id(), claim);
            }
        }
    }

    private Set<Identity> peers() {
        Set<Identity> peers = new HashSet<>(Identity.ofAll(reachable.get()));
        peers.remove(Identity.of(self));
        return peers;
    }

    private Claim.Builder claimFor(Identity peer, ByteString slots) {
        return Claim.newBuilder()
                .setIncarnation(self.incarnation())
                .setAddress(self.address())
                .setSlots(slots)
                .setHasClients(former.hasClients())
                .setAsks(!haveAnswered.contains(peer));
    }

    /** Takes the message of another node. */
    public synchronized void received(NodeId id, Claim claim) throws IOException {
        Identity from = new Identity(id, claim.getIncarnation());
        if (claim.getHasClients()) {
            former.markClients();
        }
        if (claim.hasAnswer() && haveAnswered.add(from)) {
            decode(claim.getAnswer()).stream().forEach(former::leaves);
        }
        Heard last = byAddress.get(claim.getAddress());
        BitSet ofEarlierProcess = last == null || last.from.equals(from) ? null : last.slots;
        if (ofEarlierProcess == null || !claim.getAsks()) { // otherwise it stays, since the answer can get lost
            byAddress.put(claim.getAddress(), new Heard(from, decode(claim.getSlots()), nanoTime.getAsLong()));
        }
        if (claim.getAsks()) {
            ByteString answer = encode(ofEarlierProcess == null ? new BitSet() : ofEarlierProcess);
            send.accept(
                    id, claimFor(from, encode(ownSlots.get())).setAnswer(answer).build());
        }
    }

    /** Whether all reachable nodes have told this one what its address has claimed before. */
    public synchronized boolean isAnswered() {
        return haveAnswered.containsAll(peers());
    }

    /** Adds the other nodes that claim a slot. Takes no lock. */
    public void addClaimants(int slot, Collection<NodeId> nodes) {
        for (Heard heard : byAddress.values()) {
            if (heard.slots.get(slot)) {
                nodes.add(heard.from.id());
            }
        }
    }

    private static ByteString encode(BitSet slots) {
        return SlotSetCodec.toProto(slots).toByteString();
    }

    private static BitSet decode(ByteString slots) throws IOException {
        return SlotSetCodec.fromProto(PlacementProtos.SlotSet.parseFrom(slots));
    }
}
