package dev.rondo.server.consensus.transaction;

import dev.rondo.membership.NodeId;
import org.jspecify.annotations.Nullable;

/** What transactions need of the Raft groups and of the network. Thread-safe. */
public interface Groups {
    /** The group of a slot. */
    int of(int slot);

    /** The Raft term in which this node serves a group; 0 if it does not serve the group. */
    long term(int group);

    /** A slot that this node serves; -1 if there is none. */
    int servedSlot();

    /** The error for a request that the group's log has no room for; otherwise null. Counts the error. */
    @Nullable String refusal(int group);

    /** Lets the group's state be loaded again from its log, because a change of a slot has failed halfway. */
    void diverged(int group);

    /** Sends a message to the leader of a group. It is lost if nobody knows the leader. Does not block. */
    void sendToLeader(int group, byte[] message);

    /** Sends a message, which can get lost. Does not block. */
    void send(NodeId to, byte[] message);
}
