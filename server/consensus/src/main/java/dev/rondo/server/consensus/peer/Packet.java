package dev.rondo.server.consensus.peer;

import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * Messages of Raft groups that travel to a node together.
 *
 * @param sizeBytes about their size
 * @param isBulk whether the packet takes the connection for bulk. All other packets can overtake it
 */
public record Packet(List<GroupMessage> messages, long sizeBytes, boolean isBulk) {
    /** A larger message is bulk. */
    public static final int LARGE_BYTES = Message.LARGE_BYTES;

    /** Several messages share a packet up to this size. */
    private static final long MAX_BYTES = 256 * 1024;

    /**
     * Packs messages to one node. If they are large together, there are two rules:
     *
     * <ul>
     *   <li>Entries and probes are bulk. If a small one overtook a large one, the follower would reject it, and
     *       the leader would send both again. The leader itself holds back small entries of later calls.
     *   <li>Heartbeats, votes and answers are not. Waiting behind entries, they could cause elections.
     * </ul>
     */
    public static List<Packet> of(List<GroupMessage> messages) {
        long bytes = GroupMessage.sizeBytes(messages);
        if (bytes <= LARGE_BYTES) {
            return List.of(new Packet(messages, bytes, false));
        }
        List<GroupMessage> urgent = new ArrayList<>();
        List<GroupMessage> withEntries = new ArrayList<>();
        for (GroupMessage each : messages) {
            (each.message().hasPayload() ? withEntries : urgent).add(each);
        }
        List<Packet> packets = new ArrayList<>();
        pack(urgent, false, packets);
        pack(withEntries, true, packets);
        return packets;
    }

    private static void pack(List<GroupMessage> messages, boolean isBulk, List<Packet> packets) {
        long maxBytes = isBulk ? MAX_BYTES : LARGE_BYTES;
        List<GroupMessage> part = new ArrayList<>();
        long bytes = 0;
        for (GroupMessage each : messages) {
            if (bytes + each.sizeBytes() > maxBytes && !part.isEmpty()) {
                packets.add(new Packet(part, bytes, isBulk));
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(each);
            bytes += each.sizeBytes();
        }
        if (!part.isEmpty()) {
            packets.add(new Packet(part, bytes, isBulk));
        }
    }
}
