package dev.rondo.raft.node;

import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import java.util.List;

/** Carries messages between nodes. It may lose, double, delay and reorder them. */
public interface Network {

    /** Sends messages together. Called on the raft thread, so it must not block: what does not fit is lost. */
    void send(MemberId to, List<GroupMessage> messages);
}
