package dev.rondo.server.state;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.state.proto.StateProtos.StateStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings the documents of all members to the same content, and decides when a change is confirmed. Nodes tell each
 * other the digests of their documents. A node that sees an unknown one fetches that document and merges it. Messages
 * may get lost, because each status is repeated and replaces the earlier ones.
 *
 * <p>The class has no thread, clock or socket. It is confined to one thread, except for {@link #confirm}.
 */
public final class StateReplicator {
    /** Longer than a dead node counts as present. */
    public static final long CONFIRM_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long FETCH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    /** After this time, a starting node needs the document of only one current member. A link may be broken. */
    private static final long CATCH_UP_NS = TimeUnit.SECONDS.toNanos(2);

    private static final StateStore.Revision NOTHING = new StateStore.Revision(0, StateDocument.EMPTY);

    /** The rest of the node. */
    public interface Environment {
        StateMembers members();

        void send(NodeId to, StateStatus status);

        /**
         * Merges a document into the store, and puts the result into effect.
         *
         * @param isLate whether this node has been out of touch with the sender
         */
        void merge(StateDocument document, boolean isLate);

        /** Writes the store to disk if it has changed. Returns false if that fails. */
        boolean save(StateMembers members);
    }

    /** The exchange with one process, while it is present. */
    private static final class Peer {
        StateStatus heard = StateStatus.getDefaultInstance();
        StateStatus sent = StateStatus.getDefaultInstance();
        long sentAtNs;
        boolean isAsked; // for its document, since it was last heard
        boolean wantsDocument;
        long lastFetch; // its number among all fetches

        // Its revisions that are in effect here, and on this node's disk.
        long merged;
        long kept;

        // This node's revisions that are in effect there, and on its disk.
        long applied;
        long saved;
    }

    private record Waiter(long revision, Requirement requirement, long sinceNs, CompletableFuture<String> outcome) {}

    private final Identity self;
    private final StateStore store;
    private final Environment environment;
    private final Map<Identity, Peer> peers = new HashMap<>();

    /** For each member, the newest document that it is known to have on disk. */
    private final Map<NodeId, StateStore.Revision> onDisk = new HashMap<>();

    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private StateStore.Revision own = NOTHING;
    private ByteString digest = ByteString.EMPTY; // of that revision
    private long savedRevision;
    private @Nullable Peer fetchedFrom;
    private long fetchedAtNs;
    private long fetchCount;
    private boolean isCurrent;
    private int otherMembers;

    public StateReplicator(Identity self, StateStore store, Environment environment) {
        this.self = self;
        this.store = store;
        this.environment = environment;
    }

    /**
     * Waits for the store's present revision. Any thread may call this; {@link #work} must follow.
     *
     * @return an empty text if the requirement is met; otherwise the reason why it is not
     */
    public CompletableFuture<String> confirm(Requirement requirement, long nowNs) {
        Waiter waiter = new Waiter(store.revision().number(), requirement, nowNs, new CompletableFuture<>());
        waiters.add(waiter);
        waiter.outcome.thenRun(() -> waiters.remove(waiter));
        return waiter.outcome;
    }

    /** Takes a message. Ignores nodes that the cluster has not admitted. {@link #work} must follow. */
    public void received(Identity from, StateStatus status) throws IOException {
        if (!environment.members().present().containsKey(from)) {
            return;
        }
        Peer peer = peers.computeIfAbsent(from, node -> new Peer());
        if (status.hasDocument()) {
            environment.merge(StateDocument.fromProto(status.getDocument()), peer.merged == 0);
            peer.merged = Math.max(peer.merged, status.getRevision());
            fetchedFrom = null;
        }
        peer.heard = status.toBuilder().clearDocument().build();
        peer.isAsked = false;
        peer.wantsDocument |= status.getWantsDocument();
    }

    /** Does all that is due. Must also be called several times a second. */
    public void work(long nowNs) {
        StateMembers members = environment.members();
        peers.keySet().retainAll(members.present().keySet());
        members.present().keySet().forEach(node -> peers.computeIfAbsent(node, added -> new Peer()));
        Map<String, String> known = members.addresses();
        otherMembers = known.size();
        onDisk.keySet().removeIf(id -> !known.containsKey(id.hex()));
        if (own.number() != store.revision().number()) {
            own = store.revision();
            digest = own.document().digest();
        }
        if (environment.save(members)) {
            savedRevision = own.number();
        }
        peers.forEach(this::compare);
        // Peers take turns, so that constant changes on some can't keep out the revocation of another.
        List<Map.Entry<Identity, Peer>> inTurn = new ArrayList<>(peers.entrySet());
        inTurn.sort(Comparator.comparingLong(each -> each.getValue().lastFetch));
        inTurn.forEach(each -> tell(each.getKey(), each.getValue(), nowNs));
        waiters.forEach(waiter -> decide(waiter, members, nowNs));
    }

    private void compare(Identity node, Peer peer) {
        if (peer.heard.getDigest().equals(digest)) {
            peer.merged = Math.max(peer.merged, peer.heard.getRevision());
        }
        if (savedRevision == own.number()) {
            peer.kept = peer.merged;
        }
        // A confirmation counts only together with the peer's own changes, because these may overrule this node's.
        if (peer.merged >= peer.heard.getRevision() && peer.heard.getReceiverIncarnation() == self.incarnation()) {
            peer.applied = peer.heard.getApplied();
            peer.saved = peer.heard.getSaved();
            if (peer.saved == own.number()) {
                onDisk.put(node.id(), own);
            }
        }
    }

    private void tell(Identity node, Peer peer, long nowNs) {
        StateStatus status = StateStatus.newBuilder()
                .setRevision(own.number())
                .setDigest(digest)
                .setIsCurrent(isCurrent)
                .setReceiverIncarnation(node.incarnation())
                .setApplied(peer.merged)
                .setSaved(peer.kept)
                .build();
        boolean fetches = beginFetch(peer, nowNs);
        boolean isDue = peer.heard.getRevision() == 0 || nowNs - peer.sentAtNs >= HEARTBEAT_NS;
        if (fetches || isDue || peer.wantsDocument || !status.equals(peer.sent)) {
            StateStatus.Builder message = status.toBuilder().setWantsDocument(fetches);
            if (peer.wantsDocument) {
                message.setDocument(own.document().toProto());
            }
            environment.send(node.id(), message.build());
            peer.wantsDocument = false;
            peer.sent = status;
            peer.sentAtNs = nowNs;
        }
    }

    /** Fetches one document at a time, because most peers have the same. A peer that does not answer loses its turn. */
    private boolean beginFetch(Peer peer, long nowNs) {
        long timeoutNs = peer == fetchedFrom ? 2 * FETCH_TIMEOUT_NS : FETCH_TIMEOUT_NS;
        boolean isBusy = fetchedFrom != null && nowNs - fetchedAtNs < timeoutNs;
        if (isBusy || peer.isAsked || peer.merged >= peer.heard.getRevision()) {
            return false;
        }
        peer.isAsked = true;
        peer.lastFetch = ++fetchCount;
        fetchedFrom = peer;
        fetchedAtNs = nowNs;
        return true;
    }

    /** Whether a starting node has the cluster's state. Call {@link #work} first. */
    public boolean catchUp(long waitedNs) {
        isCurrent |= peers.values().stream().allMatch(peer -> peer.merged > 0)
                || waitedNs >= CATCH_UP_NS
                        && peers.values().stream().anyMatch(peer -> peer.merged > 0 && peer.heard.getIsCurrent());
        return isCurrent;
    }

    /** The number of members, including this node, that are not known to have the present document on disk. */
    public int behind() {
        long current = onDisk.values().stream()
                .filter(each -> each.number() == own.number())
                .count();
        return otherMembers - (int) current + (savedRevision == own.number() ? 0 : 1);
    }

    // ---- confirmation ----

    private void decide(Waiter waiter, StateMembers members, long nowNs) {
        if (waiter.revision > own.number()) {
            return;
        }
        Set<String> silent = present(members, (node, peer) -> peer.applied < waiter.revision);
        String reason =
                silent.isEmpty() ? shortfall(waiter, members) : "there is no answer from " + String.join(", ", silent);
        boolean mayImprove = !silent.isEmpty();
        if (reason.isEmpty()
                && needsAllMembersKnown(waiter.requirement)
                && !members.areAllSlotsServed().getAsBoolean()) {
            reason = "some slots have no node, so members may be out of reach";
            mayImprove = true;
        }
        if (!mayImprove || nowNs - waiter.sinceNs >= CONFIRM_TIMEOUT_NS) {
            waiter.outcome.complete(reason);
        }
    }

    private static boolean needsAllMembersKnown(Requirement requirement) {
        return switch (requirement) {
            case Requirement.OneDisk _ -> false;
            case Requirement.Quorum _ -> true;
            case Requirement.Revocations users -> !users.hasRevocations().test(StateDocument.EMPTY);
        };
    }

    /** What is missing although all present members have applied the change; empty if nothing is. */
    private String shortfall(Waiter waiter, StateMembers members) {
        long disks = peers.values().stream()
                        .filter(peer -> peer.saved >= waiter.revision)
                        .count()
                + (savedRevision >= waiter.revision ? 1 : 0);
        if (disks == 0) {
            return "no node can write it to disk";
        }
        return switch (waiter.requirement) {
            case Requirement.OneDisk _ -> "";
            case Requirement.Quorum _ ->
                2 * disks <= 1 + members.addresses().size() ? "no majority has it on disk" : "";
            case Requirement.Revocations users -> unrevoked(users.hasRevocations(), waiter.revision, members);
        };
    }

    private String unrevoked(Predicate<StateDocument> hasRevocations, long revision, StateMembers members) {
        Predicate<NodeId> lacks =
                id -> !hasRevocations.test(onDisk.getOrDefault(id, NOTHING).document());
        Set<String> reasons = new TreeSet<>();
        members.away().forEach((id, address) -> {
            if (lacks.test(id)) {
                reasons.add(address + " is away");
            }
        });
        present(members, (node, peer) -> peer.saved < revision && lacks.test(node.id()))
                .forEach(address -> reasons.add(address + " can't write it to disk"));
        if (savedRevision < revision && lacks.test(self.id())) {
            reasons.add("this node can't write it to disk");
        }
        return String.join(", ", reasons);
    }

    /** The addresses of some present members. */
    private Set<String> present(StateMembers members, BiPredicate<Identity, Peer> condition) {
        Set<String> addresses = new TreeSet<>();
        members.present().forEach((node, address) -> {
            if (condition.test(node, requireNonNull(peers.get(node)))) {
                addresses.add(address);
            }
        });
        return addresses;
    }
}
