package dev.rondo.membership;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The permanent id of a node: 40 lower-case hexadecimal characters, as in Redis Cluster. It is generated once and
 * stored in the data folder, so it survives restarts and changes of address. Immutable; any thread.
 */
public final class NodeId implements Comparable<NodeId> {

    /** Length of the binary form in bytes. */
    public static final int SIZE_BYTES = 20;

    private static final int HEX_LENGTH = 2 * SIZE_BYTES;

    /**
     * Each of these fields has 16 characters, or the last 8. Nodes compare ids very often, for all slots of a table.
     */
    private final long first;

    private final long second;
    private final int last;
    private final String hex;

    /**
     * Checks the form.
     *
     * @param hex exactly 40 characters of {@code 0-9a-f}
     * @throws IllegalArgumentException when it is not 40 lower-case hexadecimal characters
     */
    public NodeId(String hex) {
        if (!isValid(hex)) {
            throw new IllegalArgumentException("not a node id (40 lower-case hexadecimal characters): " + hex);
        }
        this.hex = hex;
        this.first = HexFormat.fromHexDigitsToLong(hex, 0, 16);
        this.second = HexFormat.fromHexDigitsToLong(hex, 16, 32);
        this.last = HexFormat.fromHexDigits(hex, 32, HEX_LENGTH);
    }

    /** The 40 characters. */
    public String hex() {
        return hex;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId id && first == id.first && second == id.second && last == id.last;
    }

    @Override
    public int hashCode() {
        return hex.hashCode();
    }

    /**
     * The id under which clients see the replicas that this node keeps of another one's slots. The first half depends
     * on this node, the second half on the other one.
     */
    public NodeId asReplicaOf(NodeId primary) {
        byte[] own = HexFormat.of().parseHex(hex);
        byte[] others = HexFormat.of().parseHex(primary.hex);
        for (int i = 0; i < SIZE_BYTES; i++) {
            own[i] = (byte) ~(i < SIZE_BYTES / 2 ? own[i] : others[i]);
        }
        return ofBytes(own);
    }

    /** Generates a new id from {@code random}. */
    public static NodeId random(RandomGenerator random) {
        byte[] bytes = new byte[SIZE_BYTES];
        random.nextBytes(bytes);
        return ofBytes(bytes);
    }

    private static boolean isValid(String hex) {
        if (hex.length() != HEX_LENGTH) {
            return false;
        }
        for (int i = 0; i < HEX_LENGTH; i++) {
            char c = hex.charAt(i);
            boolean digit = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
            if (!digit) {
                return false;
            }
        }
        return true;
    }

    private static NodeId ofBytes(byte[] bytes) {
        return new NodeId(HexFormat.of().formatHex(bytes));
    }

    /** The {@value #SIZE_BYTES} bytes that stand for this id in messages. */
    public ByteString toProto() {
        return ByteString.copyFrom(HexFormat.of().parseHex(hex));
    }

    /** Throws an {@link IllegalArgumentException} if the number of bytes is wrong. */
    public static NodeId fromProto(ByteString bytes) {
        return ofBytes(bytes.toByteArray());
    }

    @Override
    public int compareTo(NodeId other) {
        return hex.compareTo(other.hex);
    }

    /** Returns the 40 characters. */
    @Override
    public String toString() {
        return hex;
    }
}
