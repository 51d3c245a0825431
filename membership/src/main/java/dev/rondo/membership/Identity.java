package dev.rondo.membership;

import dev.rondo.membership.proto.PlacementProtos;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of one node. The bus address of a node contains it, so every view and every message identifies its
 * nodes. Immutable; any thread.
 *
 * @param incarnation differs for each start of the node
 */
public record Identity(NodeId id, long incarnation) {

    /** As in {@link NodeId}. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Identity identity && incarnation == identity.incarnation && id.equals(identity.id);
    }

    @Override
    public int hashCode() {
        return 31 * id.hashCode() + Long.hashCode(incarnation);
    }

    /** The identity that a member announces. */
    public static Identity of(Member member) {
        return new Identity(member.id(), member.incarnation());
    }

    /** The identities of members. They stay equal when a zone or a weight changes. */
    public static Set<Identity> ofAll(Collection<Member> members) {
        return members.stream().map(Identity::of).collect(Collectors.toSet());
    }

    public PlacementProtos.Identity toProto() {
        return PlacementProtos.Identity.newBuilder()
                .setId(id.toProto())
                .setIncarnation(incarnation)
                .build();
    }

    public static Identity fromProto(PlacementProtos.Identity proto) {
        return new Identity(NodeId.fromProto(proto.getId()), proto.getIncarnation());
    }
}
