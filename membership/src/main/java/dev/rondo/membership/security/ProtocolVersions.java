package dev.rondo.membership.security;

import dev.rondo.membership.ClusterVersion;

/** The {@link ClusterVersion cluster versions} that a node supports, from {@code lowest} to {@code highest}. */
public record ProtocolVersions(int lowest, int highest) {

    /** The versions of this release. */
    public static final ProtocolVersions SUPPORTED =
            new ProtocolVersions(ClusterVersion.CURRENT.number(), ClusterVersion.CURRENT.number());

    public ClusterVersion oldest() {
        return new ClusterVersion(lowest);
    }

    public ClusterVersion newest() {
        return new ClusterVersion(highest);
    }

    /** The versions that remain in a cluster of the given version. */
    public ProtocolVersions from(ClusterVersion version) {
        return new ProtocolVersions(version.number(), highest);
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
