package dev.rondo.membership.security;

import com.google.protobuf.ByteString;
import dev.rondo.membership.proto.Hello;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which peers belong to the cluster. Each connection between nodes begins like this:
 *
 * <ol>
 *   <li>The caller sends {@link #hello}.
 *   <li>The called node sends {@link #answerTo} it, even if it refuses the caller. So both can say what is wrong.
 *   <li>Both call {@link #agreeWith}, and start TLS as the {@link Agreement} says. Only TLS proves the secret.
 * </ol>
 *
 * <p>Nodes without a common secret use no TLS. Instead, each {@linkplain #askForUser asks for the user} of the other as
 * soon as it has its hello.
 *
 * <p>A caller without a known fingerprint gets nothing that is derived from the secret, not even the certificate. So
 * access to a port does not help to guess the secret. Immutable; any thread.
 */
public final class ClusterSecurity {

    /** Minimum length of a secret in characters. */
    public static final int MIN_SECRET_LENGTH = 16;

    /** Maximum length of a cluster name in characters. The name must fit into a hello. */
    public static final int MAX_NAME_LENGTH = 200;

    private static final String SAME_USER_OR_SECRET =
            "; nodes of one cluster run as the same user, or need the same cluster-secret";

    /**
     * Which nodes get in.
     *
     * @param keys the newest first
     * @param requiresTls whether a node needs one of the keys
     * @param hasCookie whether the last key stands for the system user
     * @param owners checks the user of a node without one of the keys; null if any user will do
     */
    private record Admission(
            List<ClusterKey> keys,
            boolean requiresTls,
            boolean hasCookie,
            @Nullable SocketOwners owners) {}

    private final String clusterName;
    private final Admission admission;
    private final Supplier<ProtocolVersions> versions;
    private final LongSupplier raftCluster;
    private final boolean isUnsharded;

    private ClusterSecurity(
            String clusterName,
            Admission admission,
            Supplier<ProtocolVersions> versions,
            LongSupplier raftCluster,
            boolean isUnsharded) {
        this.clusterName = clusterName;
        this.admission = admission;
        this.versions = versions;
        this.raftCluster = raftCluster;
        this.isUnsharded = isUnsharded;
    }

    private static ClusterSecurity derive(String clusterName, boolean requiresTls, String... secrets) {
        validate(clusterName, secrets);
        List<ClusterKey> keys = Arrays.stream(secrets)
                .map(secret -> ClusterKey.derive(clusterName, secret))
                .toList();
        Admission admission = new Admission(keys, requiresTls, false, null);
        return new ClusterSecurity(clusterName, admission, () -> ProtocolVersions.SUPPORTED, () -> 0, false);
    }

    /**
     * Accepts the nodes that know one of the secrets. Deriving the keys takes some tenths of a second.
     *
     * @param secrets the newest first; without any, connections are in clear and everybody counts as a node
     * @throws IllegalArgumentException if the name or a secret is unfit; its message is one plain sentence
     */
    public static ClusterSecurity of(String clusterName, String... secrets) {
        return derive(clusterName, secrets.length > 0, secrets);
    }

    /** Like {@link #of}, but also accepts nodes without a secret, while the cluster gets its first one. */
    public static ClusterSecurity withOptionalSecret(String clusterName, String secret) {
        return derive(clusterName, false, secret);
    }

    /** A copy that accepts a node without a common secret only if the kernel shows the same user for its socket. */
    public ClusterSecurity onlyFor(SocketOwners owners) {
        return admitting(new Admission(admission.keys, admission.requiresTls, false, owners));
    }

    /** A copy that accepts a node without a common secret only if it has the same {@link Cookie}. */
    ClusterSecurity withCookie(String cookie) {
        List<ClusterKey> keys = Stream.concat(
                        admission.keys.stream(), Stream.of(ClusterKey.derive(clusterName, cookie)))
                .toList();
        return admitting(new Admission(keys, true, true, null));
    }

    private ClusterSecurity admitting(Admission other) {
        return new ClusterSecurity(clusterName, other, versions, raftCluster, isUnsharded);
    }

    /** A copy that refuses the nodes without one of these versions. The lowest one rises when an upgrade ends. */
    public ClusterSecurity speaking(Supplier<ProtocolVersions> present) {
        return new ClusterSecurity(clusterName, admission, present, raftCluster, isUnsharded);
    }

    /** A copy that also refuses the nodes of other Raft clusters. The id is 0 while this node belongs to none. */
    public ClusterSecurity inRaftCluster(LongSupplier id) {
        return new ClusterSecurity(clusterName, admission, versions, id, isUnsharded);
    }

    /** A copy for a node of a replicated server, which refuses the nodes of sharded clusters. */
    public ClusterSecurity unsharded() {
        return new ClusterSecurity(clusterName, admission, versions, raftCluster, true);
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
        return helloWith(admission.keys, admission.requiresTls);
    }

    /**
     * Begins to find out which user runs the peer of an open connection. Empty if that does not matter. This method
     * does not block, but getting the result does.
     */
    public Optional<Supplier<PeerUser>> askForUser(Hello peer, InetSocketAddress local, InetSocketAddress remote) {
        SocketOwners owners = admission.owners;
        return owners == null || keySharedWith(peer).isPresent()
                ? Optional.empty()
                : Optional.of(owners.ask(local, remote));
    }

    /** The first message of the called node. It tells another user, who may not check users, that it needs a secret. */
    public Hello answerTo(Hello caller, PeerUser user) {
        return helloWith(keySharedWith(caller).stream().toList(), admission.requiresTls || user == PeerUser.OTHER);
    }

    /** The answer to a caller whose user is unknown. */
    public Hello answerTo(Hello caller) {
        return answerTo(caller, PeerUser.UNKNOWN);
    }

    private Hello helloWith(List<ClusterKey> named, boolean requiresTls) {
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

    /** Decides about a peer whose user is unknown. */
    public Agreement agreeWith(Hello peer) throws IOException {
        return agreeWith(peer, PeerUser.UNKNOWN);
    }

    /**
     * Decides how the connection continues after the peer's hello. Both ends come to the same result.
     *
     * @throws IncompatiblePeerException if the peer does not belong to the cluster
     * @throws SocketException if that depends on its user, which is unknown. The next connection may succeed
     */
    public Agreement agreeWith(Hello peer, PeerUser user) throws IOException {
        int version = versions.get()
                .highestSharedWith(new ProtocolVersions(peer.getLowestVersion(), peer.getHighestVersion()));
        if (!clusterName.equals(peer.getClusterName())) {
            String printable = peer.getClusterName().replaceAll("[\\p{C}\\p{Z}&&[^ ]]", "?");
            throw new IncompatiblePeerException("belongs to the cluster '" + printable + "' and this one to '"
                    + clusterName + "'; nodes of one cluster need the same cluster-name");
        }
        Optional<ClusterKey> shared = keySharedWith(peer);
        if (user == PeerUser.OTHER) {
            throw new IncompatiblePeerException("runs as another system user than this one" + SAME_USER_OR_SECRET);
        }
        if (shared.isEmpty() && (admission.requiresTls || peer.getRequiresTls())) {
            throw new IncompatiblePeerException(
                    admission.hasCookie
                            ? "has neither the cookie ~/" + Cookie.FILE + " nor a secret of this one"
                                    + SAME_USER_OR_SECRET
                            : differenceOfSecrets(peer) + "; nodes of one cluster need the same cluster-secret");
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
        if (shared.isEmpty() && admission.owners != null && user != PeerUser.SAME) {
            throw new SocketException("the system shows no owner of its socket");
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
        return admission.keys.isEmpty()
                ? "has a cluster secret and this one has none"
                : "has another cluster secret than this one";
    }

    /** Compares in constant time, or a caller could find a fingerprint byte by byte. */
    private Optional<ClusterKey> keySharedWith(Hello peer) {
        for (ClusterKey key : admission.keys) {
            for (ByteString named : peer.getKeyFingerprintsList()) {
                if (MessageDigest.isEqual(key.fingerprint().toByteArray(), named.toByteArray())) {
                    return Optional.of(key);
                }
            }
        }
        return Optional.empty();
    }
}
