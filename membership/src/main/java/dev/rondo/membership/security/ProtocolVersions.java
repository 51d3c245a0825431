package dev.rondo.membership.security;

import dev.rondo.membership.ClusterVersion;

/** The versions of the protocol between nodes that a node speaks, from {@code lowest} to {@code highest}. */
public record ProtocolVersions(int lowest, int highest) {

    /** The versions of this release. A new field that older nodes may ignore needs no new version. */
    public static final ProtocolVersions SUPPORTED = from(ClusterVersion.OLDEST);

    /** The versions of this release in a cluster of the given version. */
    static ProtocolVersions from(ClusterVersion version) {
        return new ProtocolVersions(version.number(), ClusterVersion.NEWEST.number());
    }

    int highestSharedWith(ProtocolVersions peer) throws IncompatiblePeerException {
        int version = Math.min(highest, peer.highest);
        if (version < Math.max(lowest, peer.lowest)) {
            throw new IncompatiblePeerException("speaks cluster protocol " + peer + " and this one " + this
                    + "; nodes of one cluster need releases with a version in common");
        }
        return version;
    }

    @Override
    public String toString() {
        return lowest == highest ? "version " + lowest : "versions " + lowest + " to " + highest;
    }
}
