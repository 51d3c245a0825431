package dev.rondo.server.bootstrap;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.gateway.Topology;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.transport.Purpose;
import dev.rondo.server.transport.Transport;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster of this node, as its gateway sees it. */
record GatewayTopology(ClusterService cluster) implements Topology {
    @Override
    public Member self() {
        return cluster.self();
    }

    @Override
    public @Nullable Member ownerOf(int slot) {
        return cluster.servedBy(slot);
    }

    @Override
    public List<Member> members() {
        return cluster.reachable();
    }

    @Override
    public Collection<Member> knownMembers() {
        return cluster.known();
    }

    @Override
    public void noteClient() {
        cluster.claims().noteClient();
    }

    @Override
    public boolean hasFormerSlots() {
        return cluster.formerSlots().count() > 0;
    }

    @Override
    public boolean isFormerWithoutCopy(int slot) {
        return cluster.formerSlots().hasWithoutCopy(slot);
    }

    @Override
    public BitSet servedAndFormerSlots() {
        return cluster.formerSlots().withServed();
    }

    @Override
    public boolean lacksSlots() {
        return cluster.formerSlots().timeoutNs() > 0 && cluster.clientRouting().lacksSlots();
    }

    @Override
    public Transport transport() {
        return cluster.transport();
    }

    @Override
    public ChannelOpener transportTo(Member member) {
        return cluster.transport().opener(Identity.of(member), Purpose.GATEWAY);
    }
}
