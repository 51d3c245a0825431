package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jgroups.Address;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.NameCache;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The address of a node on the bus. It contains the {@link Identity} of the node, so every view and every message
 * identifies its nodes. Stateless; any thread.
 */
final class BusAddress {

    private static final byte[] KEY = {'r'};
    private static final int VERSION_OFFSET = NodeId.SIZE_BYTES + Long.BYTES;
    private static final int SIZE_BYTES = VERSION_OFFSET + Integer.BYTES;

    private BusAddress() {}

    /**
     * Creates a new address that carries this identity, and the newest version that the node supports.
     *
     * @param isSeed whether the node is one of its own seeds. Such nodes get the lower addresses, so that one of them
     *     founds the cluster: see {@link ClusterBootstrap}
     */
    static Address create(Identity identity, ClusterVersion supported, boolean isSeed) {
        String hex = identity.id().hex();
        byte[] bytes = ByteBuffer.allocate(SIZE_BYTES)
                .put(HexFormat.of().parseHex(hex))
                .putLong(identity.incarnation())
                .putInt(supported.number())
                .array();
        UUID random = UUID.randomUUID();
        long high = random.getMostSignificantBits() & Long.MAX_VALUE | (isSeed ? Long.MIN_VALUE : 0);
        Address address = new ExtendedUUID(high, random.getLeastSignificantBits()).put(KEY, bytes);
        NameCache.add(address, hex);
        return address;
    }

    /** The newest version that the node supports. The address must have an {@link #identity}. */
    static ClusterVersion supportedVersion(Address address) {
        return new ClusterVersion(
                ByteBuffer.wrap(((ExtendedUUID) address).get(KEY)).getInt(VERSION_OFFSET));
    }

    /** The identity in an address; null when it is not the address of a Rondo node. */
    static @Nullable Identity identity(@Nullable Address address) {
        if (!(address instanceof ExtendedUUID extended)) {
            return null;
        }
        byte[] bytes = extended.get(KEY);
        if (bytes == null || bytes.length != SIZE_BYTES) {
            return null;
        }
        NodeId id = new NodeId(HexFormat.of().formatHex(bytes, 0, NodeId.SIZE_BYTES));
        return new Identity(id, ByteBuffer.wrap(bytes).getLong(NodeId.SIZE_BYTES));
    }
}
