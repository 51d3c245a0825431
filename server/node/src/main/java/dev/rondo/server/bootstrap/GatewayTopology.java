package dev.rondo.server.bootstrap;

import dev.rondo.membership.Member;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.gateway.Topology;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.transport.Transport;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster of this node, as its gateway sees it. */
record GatewayTopology(ShardService shards) implements Topology {
    @Override
    public Member self() {
        return shards.cluster().self();
    }

    @Override
    public @Nullable Member ownerOf(int slot) {
        return shards.clientRouting().servedBy(slot);
    }

    @Override
    public List<Member> members() {
        return shards.cluster().reachable();
    }

    @Override
    public Collection<Member> knownMembers() {
        return shards.cluster().known();
    }

    @Override
    public void noteClient() {
        shards.claims().noteClient();
    }

    @Override
    public boolean hasFormerSlots() {
        return shards.formerSlots().count() > 0;
    }

    @Override
    public boolean isFormerWithoutCopy(int slot) {
        return shards.formerSlots().hasWithoutCopy(slot);
    }

    @Override
    public BitSet servedAndFormerSlots() {
        return shards.formerSlots().withServed();
    }

    @Override
    public boolean lacksSlots() {
        return shards.formerSlots().timeoutNs() > 0 && shards.clientRouting().lacksSlots();
    }

    @Override
    public Transport transport() {
        return shards.cluster().transport();
    }

    @Override
    public ChannelOpener transportTo(Member member) {
        return shards.cluster().linkTo(member);
    }
}
