package dev.rondo.membership.security;

import com.google.protobuf.ByteString;
import dev.rondo.membership.proto.Hello;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides which peers belong to the cluster. Each connection between nodes begins like this:
 *
 * <ol>
 *   <li>The caller sends {@link #hello}.
 *   <li>The called node sends {@link #answerTo} it, even if it refuses the caller. So both can say what is wrong.
 *   <li>Both call {@link #agreeWith}, and start TLS as the {@link Agreement} says. Only TLS proves the secret.
 * </ol>
 *
 * <p>A caller without a known fingerprint gets nothing that is derived from the secret, not even the certificate. So
 * access to a port does not help to guess the secret. Immutable; any thread.
 */
public final class ClusterSecurity {

    /** Minimum length of a secret in characters. */
    public static final int MIN_SECRET_LENGTH = 16;

    /** Maximum length of a cluster name in characters. The name must fit into a hello. */
    public static final int MAX_NAME_LENGTH = 200;

    private final String clusterName;
    private final List<ClusterKey> keys; // the newest first
    private final boolean requiresTls;
    private final Supplier<ProtocolVersions> versions;
    private final LongSupplier raftCluster;
    private final boolean isUnsharded;

    private ClusterSecurity(
            ClusterSecurity other, Supplier<ProtocolVersions> versions, LongSupplier raftCluster, boolean isUnsharded) {
        this.clusterName = other.clusterName;
        this.keys = other.keys;
        this.requiresTls = other.requiresTls;
        this.versions = versions;
        this.raftCluster = raftCluster;
        this.isUnsharded = isUnsharded;
    }

    private ClusterSecurity(String clusterName, boolean requiresTls, String... secrets) {
        validate(clusterName, secrets);
        this.clusterName = clusterName;
        this.requiresTls = requiresTls;
        this.versions = () -> ProtocolVersions.SUPPORTED;
        this.raftCluster = () -> 0;
        this.isUnsharded = false;
        this.keys = Arrays.stream(secrets)
                .map(secret -> ClusterKey.derive(clusterName, secret))
                .toList();
    }

    /**
     * Accepts the nodes that know one of the secrets. Deriving the keys takes some tenths of a second.
     *
     * @param secrets the newest first; without any, connections are in clear and everybody counts as a node
     * @throws IllegalArgumentException if the name or a secret is unfit; its message is one plain sentence
     */
    public static ClusterSecurity of(String clusterName, String... secrets) {
        return new ClusterSecurity(clusterName, secrets.length > 0, secrets);
    }

    /** Like {@link #of}, but also accepts nodes without a secret, while the cluster gets its first one. */
    public static ClusterSecurity withOptionalSecret(String clusterName, String secret) {
        return new ClusterSecurity(clusterName, false, secret);
    }

    /** A copy that refuses the nodes without one of these versions. The lowest one rises when an upgrade ends. */
    public ClusterSecurity speaking(Supplier<ProtocolVersions> present) {
        return new ClusterSecurity(this, present, raftCluster, isUnsharded);
    }

    /** A copy that also refuses the nodes of other Raft clusters. The id is 0 while this node belongs to none. */
    public ClusterSecurity inRaftCluster(LongSupplier id) {
        return new ClusterSecurity(this, versions, id, isUnsharded);
    }

    /** A copy for a node of a replicated server, which refuses the nodes of sharded clusters. */
    public ClusterSecurity unsharded() {
        return new ClusterSecurity(this, versions, raftCluster, true);
    }

    /**
     * Checks a name and secrets. It derives no keys, which is slow.
     *
     * @throws IllegalArgumentException with a sentence for the user
     */
    public static void validate(String clusterName, String... secrets) {
        check(!clusterName.isBlank(), "the cluster name must not be empty");
        check(
                clusterName.length() <= MAX_NAME_LENGTH,
                "the cluster name must not have more than " + MAX_NAME_LENGTH + " characters");
        for (String secret : secrets) {
            check(
                    secret.length() >= MIN_SECRET_LENGTH,
                    "a cluster secret must have at least " + MIN_SECRET_LENGTH
                            + " characters; 'openssl rand -hex 32' makes a good one");
        }
    }

    private static void check(boolean good, String sentence) {
        if (!good) {
            throw new IllegalArgumentException(sentence);
        }
    }

    public String clusterName() {
        return clusterName;
    }

    /** The versions that this node speaks now. */
    public ProtocolVersions versions() {
        return versions.get();
    }

    /** The first message of a caller. */
    public Hello hello() {
        return helloWith(keys);
    }

    /** The first message of the called node. */
    public Hello answerTo(Hello caller) {
        return helloWith(keySharedWith(caller).stream().toList());
    }

    private Hello helloWith(List<ClusterKey> named) {
        return Hello.newBuilder()
                .setLowestVersion(versions.get().lowest())
                .setHighestVersion(versions.get().highest())
                .setClusterName(clusterName)
                .addAllKeyFingerprints(
                        named.stream().map(ClusterKey::fingerprint).toList())
                .setRequiresTls(requiresTls)
                .setRaftCluster(raftCluster.getAsLong())
                .setUnsharded(isUnsharded)
                .build();
    }

    /** Decides how the connection continues after the peer's hello. Both ends come to the same result. */
    public Agreement agreeWith(Hello peer) throws IncompatiblePeerException {
        int version = versions.get()
                .highestSharedWith(new ProtocolVersions(peer.getLowestVersion(), peer.getHighestVersion()));
        if (!clusterName.equals(peer.getClusterName())) {
            String printable = peer.getClusterName().replaceAll("[\\p{C}\\p{Z}&&[^ ]]", "?");
            throw new IncompatiblePeerException("belongs to the cluster '" + printable + "' and this one to '"
                    + clusterName + "'; nodes of one cluster need the same cluster-name");
        }
        Optional<ClusterKey> shared = keySharedWith(peer);
        if (shared.isEmpty() && (requiresTls || peer.getRequiresTls())) {
            throw new IncompatiblePeerException(
                    differenceOfSecrets(peer) + "; nodes of one cluster need the same cluster-secret");
        }
        if (isUnsharded != peer.getUnsharded()) {
            throw new IncompatiblePeerException("belongs to " + form(peer.getUnsharded()) + " and this one to "
                    + form(isUnsharded) + "; all nodes need the same cluster-enabled");
        }
        long own = raftCluster.getAsLong();
        if (own != 0 && peer.getRaftCluster() != 0 && own != peer.getRaftCluster()) {
            throw new IncompatiblePeerException("belongs to another Raft cluster than this one; a node that changes"
                    + " its cluster needs an empty folder and --join");
        }
        return new Agreement(version, shared.map(ClusterKey::tls).orElse(null));
    }

    private static String form(boolean isUnsharded) {
        return isUnsharded ? "a replicated server" : "a sharded cluster";
    }

    private String differenceOfSecrets(Hello peer) {
        if (!peer.getRequiresTls()) {
            return "has no cluster secret and this one has";
        }
        return keys.isEmpty()
                ? "has a cluster secret and this one has none"
                : "has another cluster secret than this one";
    }

    /** Compares in constant time, or a caller could find a fingerprint byte by byte. */
    private Optional<ClusterKey> keySharedWith(Hello peer) {
        for (ClusterKey key : keys) {
            for (ByteString named : peer.getKeyFingerprintsList()) {
                if (MessageDigest.isEqual(key.fingerprint().toByteArray(), named.toByteArray())) {
                    return Optional.of(key);
                }
            }
        }
        return Optional.empty();
    }
}
