package dev.rondo.compat.bench;

import java.util.List;

/** What a client of Valkey or Redis sends after its writes, to make them as safe as a commit mode of Rondo does. */
enum Confirmation {
    NONE,
    /** One replica has the writes. With the primary, that is a majority of three. */
    WAIT,
    /**
     * The primary and one replica have the writes on disk. A WAIT comes before the WAITAOF. Otherwise the replica
     * answers the primary before its fsync, and may not report again for a second.
     */
    WAITAOF;

    static Confirmation of(Form.Mode mode) {
        return switch (mode) {
            case ASYNC -> NONE;
            case REPLICA -> WAIT;
            case RAFT -> WAITAOF;
        };
    }

    /** They have no timeout, so any reply but an error confirms the writes. */
    List<Load.Request> requests() {
        Load.Request wait = Load.Request.of("WAIT", "1", "0");
        return switch (this) {
            case NONE -> List.of();
            case WAIT -> List.of(wait);
            case WAITAOF -> List.of(wait, Load.Request.of("WAITAOF", "1", "1", "0"));
        };
    }
}
