package dev.rondo.server.consensus.peer;

import dev.rondo.membership.NodeId;

/** Carries messages between nodes. It may lose, double, delay and reorder them. */
public interface PeerSender {

    /** The kinds of messages. The first byte of each message is the index of its kind, so the order must stay. */
    enum Kind {
        /** A node says its time, and what it knows of the groups. See {@code ClusterClock} and {@link Heartbeat}. */
        HEARTBEAT,
        /** Messages of Raft groups. */
        RAFT,
        /** Asks for a part of a checkpoint. */
        CHECKPOINT_REQUEST,
        /** A part of a checkpoint. */
        CHECKPOINT_PART,
        /** A message about a transaction over several slots. */
        TRANSACTION,

        /** A follower asks its leader for the values of some keys. */
        REPAIR;

        private static final Kind[] ALL = values();

        public static Kind of(byte code) {
            if (code < 0 || code >= ALL.length) {
                throw new IllegalArgumentException("unknown message " + code);
            }
            return ALL[code];
        }
    }

    /** Does not wait for the receiver. */
    void send(NodeId to, Kind kind, byte[] body);
}
