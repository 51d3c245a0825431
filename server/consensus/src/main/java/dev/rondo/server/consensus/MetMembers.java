package dev.rondo.server.consensus;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.server.consensus.peer.PeerTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The members that this node has met since its start, each as it was the last time. Thread-safe. */
final class MetMembers {
    private final PeerTable peers;
    private final Map<NodeId, Member> met = new ConcurrentSkipListMap<>();

    /** The members that the nodes of the bus agree on. */
    private volatile List<Member> agreed = List.of();

    MetMembers(PeerTable peers) {
        this.peers = peers;
    }

    /** Takes the members of a new table of the coordinator. */
    void agreedOn(List<Member> members) {
        members.forEach(member -> {
            peers.met(member.id());
            met.put(member.id(), member);
        });
        agreed = List.copyOf(members);
    }

    /** Sorted by id. */
    Collection<Member> all() {
        return met.values();
    }

    @Nullable Member find(NodeId id) {
        return met.get(id);
    }

    /**
     * The members that the nodes agree on, and those that this node hears or hears of nevertheless, sorted by id. Two
     * nodes that can't reach each other don't agree on a common view, even if a third one reaches both.
     */
    List<Member> present() {
        List<Member> together = agreed;
        List<Member> members = new ArrayList<>();
        for (Member member : met.values()) {
            if (together.contains(member) || peers.isThere(member.id(), PeerTable.SILENT_NS)) {
                members.add(member);
            }
        }
        return members;
    }
}
