package dev.rondo.membership.bus.data;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The first frame of a data connection. It distinguishes this connection from those of JGroups on the same port.
 *
 * @param session a random number that the sender has chosen
 */
public record Opening(Identity sender, Identity receiver, long session) {
    private static final int MAGIC = 0x64617461; // "data"; a frame of JGroups begins with its version
    private static final int BYTES = Integer.BYTES + 2 * (NodeId.SIZE_BYTES + Long.BYTES) + Long.BYTES;

    /** Returns null if the frame is not an opening. Does not change the frame's position. */
    public static @Nullable Opening of(ByteBuffer frame) {
        ByteBuffer in = frame.slice();
        if (in.remaining() != BYTES || in.getInt() != MAGIC) {
            return null;
        }
        return new Opening(readIdentity(in), readIdentity(in), in.getLong());
    }

    private static Identity readIdentity(ByteBuffer in) {
        byte[] id = new byte[NodeId.SIZE_BYTES];
        in.get(id);
        return new Identity(new NodeId(HexFormat.of().formatHex(id)), in.getLong());
    }

    /** The frame. */
    public byte[] bytes() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).putInt(MAGIC);
        write(sender, out);
        write(receiver, out);
        return out.putLong(session).array();
    }

    private static void write(Identity node, ByteBuffer out) {
        out.put(HexFormat.of().parseHex(node.id().hex())).putLong(node.incarnation());
    }
}
