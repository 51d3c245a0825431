package dev.rondo.server.backup;

import dev.rondo.server.backup.store.SlotRanges;
import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What a backup or a restore needs to know of a node. It travels as lines of {@code name:value}.
 *
 * @param cluster the identity of the node's cluster; empty without one
 * @param run differs between nodes, and after a restart
 * @param peers the addresses of the other nodes that it reaches
 * @param served the slots that it serves
 * @param held the slots that it serves or has a replica of
 * @param keys the number of keys in the served slots
 * @param dataBytes the memory of all its keys and values
 * @param roomBytes what its data leaves of its memory limit
 * @param diskRoomBytes how much more data its disk has room for
 */
public record BackupSourceStatus(
        String cluster,
        String run,
        List<String> peers,
        boolean needsCommonCut,
        BitSet served,
        BitSet held,
        int databases,
        long keys,
        long dataBytes,
        long roomBytes,
        long diskRoomBytes,
        long evictedKeys) {
    /** Stands for the size of a node that does not tell it. A size that is too low would limit its file in S3. */
    private static final long UNKNOWN_DATA_BYTES = 64L << 30;

    public byte[] encode() {
        return Ascii.bytes(String.join(
                "\n",
                "cluster:" + cluster,
                "run:" + run,
                "peers:" + String.join(" ", peers),
                "common_cut:" + needsCommonCut,
                "served:" + SlotRanges.format(served),
                "held:" + SlotRanges.format(held),
                "databases:" + databases,
                "keys:" + keys,
                "data_bytes:" + dataBytes,
                "room_bytes:" + roomBytes,
                "disk_room_bytes:" + diskRoomBytes,
                "evicted_keys:" + evictedKeys));
    }

    static BackupSourceStatus decode(byte[] reply) throws IOException {
        Properties fields = new Properties();
        fields.load(new ByteArrayInputStream(reply));
        UnaryOperator<String> field = name -> fields.getProperty(name, "");
        try {
            return new BackupSourceStatus(
                    field.apply("cluster"),
                    field.apply("run"),
                    Stream.of(field.apply("peers").split(" "))
                            .filter(peer -> !peer.isEmpty())
                            .toList(),
                    Boolean.parseBoolean(field.apply("common_cut")),
                    SlotRanges.parse(field.apply("served")),
                    SlotRanges.parse(field.apply("held")),
                    Integer.parseInt(field.apply("databases")),
                    Long.parseLong(field.apply("keys")),
                    Long.parseLong(fields.getProperty("data_bytes", Long.toString(UNKNOWN_DATA_BYTES))),
                    Long.parseLong(field.apply("room_bytes")),
                    Long.parseLong(field.apply("disk_room_bytes")),
                    Long.parseLong(field.apply("evicted_keys")));
        } catch (NumberFormatException e) {
            throw new IOException("the status of a node can't be read", e);
        }
    }
}
