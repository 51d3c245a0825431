package dev.rondo.raft.core;

import java.util.List;

/** A message between two members of one of the groups that two nodes share. */
public record GroupMessage(int group, Message message) {

    /** The approximate memory use, which is close to the size in a packet. */
    public long sizeBytes() {
        return message.sizeBytes();
    }

    /** About the size of all these messages. */
    public static long sizeBytes(List<GroupMessage> messages) {
        long bytes = 0;
        for (GroupMessage each : messages) {
            bytes += each.sizeBytes();
        }
        return bytes;
    }
}
