package dev.rondo.compat.checks.cluster;

import java.util.List;

/** The forms in which Rondo runs. */
public enum Form {
    SINGLE,
    SHARDED,
    /** The main port of a replica relays its clients to the primary. */
    REPLICATED;

    /** Whether the nodes keep their data in a Raft log. */
    public boolean hasRaftLog(Mode mode) {
        return this == REPLICATED || mode == Mode.RAFT;
    }

    /** The ports at which clients write. */
    public List<Port> ports() {
        return this == SHARDED ? List.of(Port.MAIN, Port.GATEWAY) : List.of(Port.MAIN);
    }

    /** Whether the node that is asked at this port is known to be the primary. Others pass commands on. */
    public boolean isDirect(Port port) {
        return this == SHARDED && port == Port.MAIN;
    }

    /** The port at which each node answers for all keys. */
    public Port plainPort() {
        return this == SHARDED ? Port.GATEWAY : Port.MAIN;
    }
}
