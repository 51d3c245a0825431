package dev.rondo.server.cluster;

import dev.rondo.membership.HostPort;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.server.command.CommandException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds a member by its id, the beginning of its id, or its client address {@code host:port}. Knows the members of the
 * slot table, those that are reachable, away or still voters, and those with links that were broken on purpose.
 * Thread-safe.
 */
public final class MemberLookup {
    private static final int MIN_PREFIX = 4;

    private final ClusterService cluster;

    public MemberLookup(ClusterService cluster) {
        this.cluster = cluster;
    }

    public Member find(String name) {
        Map<NodeId, Member> known = all();
        List<Member> meant = known.values().stream()
                .filter(member -> isMeant(member, HostPort.withoutBrackets(name)))
                .toList();
        if (meant.isEmpty()) {
            throw new CommandException("ERR Unknown node " + name);
        }
        if (meant.size() > 1) {
            throw new CommandException("ERR " + meant.size() + " nodes have an id that begins with " + name);
        }
        return meant.get(0);
    }

    /** Every member that this node knows of, by id. */
    public Map<NodeId, Member> all() {
        Map<NodeId, Member> known = new TreeMap<>();
        cluster.bus().brokenLinks().keySet().forEach(member -> known.put(member.id(), member));
        cluster.bus().table().away().forEach(away -> known.put(away.member().id(), away.member()));
        cluster.table().members().forEach(member -> known.put(member.id(), member));
        cluster.reachable().forEach(member -> known.put(member.id(), member));
        for (Member voter : cluster.authority().absentMembers()) {
            if (known.values().stream().noneMatch(each -> each.address().equals(voter.address()))) {
                known.putIfAbsent(voter.id(), voter); // unless an emptied node has taken its address
            }
        }
        return known;
    }

    private static boolean isMeant(Member member, String name) {
        return member.address(false).equals(name)
                || member.address(true).equals(name)
                || name.length() >= MIN_PREFIX && member.id().hex().startsWith(name);
    }
}
