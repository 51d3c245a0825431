package dev.rondo.membership.group;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jgroups.Address;
import org.jgroups.util.ExtendedUUID;
import org.jspecify.annotations.Nullable;

/**
 * The address of a node on the bus. It contains the {@link Identity} of the node, so every view and every message
 * identifies its nodes. Stateless; any thread.
 */
final class BusAddress {

    private static final byte[] KEY = {'r'};
    private static final byte[] VERSION_KEY = {'v'};
    private static final int SIZE_BYTES = NodeId.SIZE_BYTES + Long.BYTES;

    private BusAddress() {}

    /** Creates a new address that carries this identity. */
    static Address create(Identity identity) {
        String hex = identity.id().hex();
        byte[] bytes = ByteBuffer.allocate(SIZE_BYTES)
                .put(HexFormat.of().parseHex(hex))
                .putLong(identity.incarnation())
                .array();
        return ExtendedUUID.randomUUID(hex)
                .put(KEY, bytes)
                .put(VERSION_KEY, new byte[] {(byte) ClusterVersion.NEWEST.number()});
    }

    /** The newest version that the node supports. Releases that know only the first version name none. */
    static ClusterVersion supportedVersion(Address address) {
        byte[] bytes = address instanceof ExtendedUUID extended ? extended.get(VERSION_KEY) : null;
        return bytes == null || bytes.length != 1
                ? ClusterVersion.V1
                : new ClusterVersion(Byte.toUnsignedInt(bytes[0]));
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
