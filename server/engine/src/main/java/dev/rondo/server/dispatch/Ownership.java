package dev.rondo.server.dispatch;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.Errors;
import dev.rondo.server.keyspace.Slot;

/** Tells which node serves a slot that this node does not serve. Thread-safe. */
public interface Ownership {
    /** Whether this node is part of a cluster. If so, a command may touch only one slot. */
    boolean isCluster();

    /**
     * The error for a slot that this node does not serve: "MOVED slot host:port" or "CLUSTERDOWN ...".
     *
     * @param withTls whether the client uses TLS, and so needs the port for it
     */
    String refusal(int slot, boolean withTls);

    /** The error for this client. */
    default String refusal(int slot, Client client) {
        return refusal(slot, client.connection().usesTls());
    }

    /** Whether this node's replica of the (locked) slot is complete and follows a primary that this node can hear. */
    default boolean isFollowing(Slot slot) {
        return false;
    }

    /** Whether this node has served the slot lately, and takes clients that subscribe to its shard channels again. */
    default boolean takesSubscribersBack(Slot slot) {
        return false;
    }

    /** Whether the messages on the shard channels of a slot reach this node, even if it has no copy of the slot. */
    default boolean getsShardMessages(Slot slot) {
        return false;
    }

    /**
     * Whether this node does not serve the slot yet, but is about to. The role of the slot will soon show this. Needs
     * no lock.
     */
    boolean isDue(Slot slot);

    /**
     * The first slot from {@code from} on that this node is about to serve; -1 if there is none. Needs no lock. Costs
     * little unless the roles of slots are changing.
     */
    int nextDue(int from);

    /** The lease of this node, which may serve its slots only while the lease is valid. */
    ServingLease lease();

    /** Whether the other nodes go on without this one. Its replicas get no more changes then. */
    default boolean isReplaced() {
        return false;
    }

    /** For a server without a cluster, which serves every slot. */
    Ownership ALL_SLOTS = new Ownership() {
        private final ServingLease endless = new ServingLease();

        @Override
        public ServingLease lease() {
            return endless;
        }

        @Override
        public boolean isCluster() {
            return false;
        }

        @Override
        public boolean isDue(Slot slot) {
            return false;
        }

        @Override
        public int nextDue(int from) {
            return -1;
        }

        @Override
        public String refusal(int slot, boolean withTls) {
            return Errors.SLOT_NOT_SERVED;
        }
    };
}
