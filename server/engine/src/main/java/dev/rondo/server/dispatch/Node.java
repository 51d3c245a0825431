package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Clients;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.ErrorStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.dispatch.observer.Observers;
import dev.rondo.server.eviction.Evictor;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.net.NetworkStats;

/**
 * The parts of a node that its dispatchers share. Immutable; the parts are thread-safe.
 *
 * @param runtime clocks, threads and randomness
 * @param commands the command table
 * @param databases the keys
 * @param ownership which node serves which slot
 * @param commitMode receives the effects of writes, and decides when they are committed
 * @param access users and their permissions
 * @param clients connected clients
 * @param events keyspace events
 * @param observers MONITOR, the slow log and the latency monitor
 * @param pauseGate CLIENT PAUSE
 * @param commandStats counters of commands
 * @param errorStats counters of errors
 * @param clock wall-clock time
 * @param scripts runs scripts
 * @param network counters of network traffic
 * @param storage what is kept on disk
 */
public record Node(
        NodeRuntime runtime,
        CommandTable commands,
        Databases databases,
        Ownership ownership,
        CommitMode commitMode,
        AccessControl access,
        Clients clients,
        KeyspaceEvents events,
        Observers observers,
        PauseGate pauseGate,
        CommandStats commandStats,
        ErrorStats errorStats,
        Clock clock,
        Scripts scripts,
        NetworkStats network,
        StorageState storage) {
    /** Whether {@code cross-slot-transactions yes} is in effect. */
    public boolean allowsSeveralSlots() {
        return commitMode.transactions() != null;
    }

    /**
     * Whether this node may remove keys that no client deletes, by expiry or eviction. It may not while writes are
     * paused, or while another node may have replaced it without its knowledge.
     */
    boolean mayRemoveKeys() {
        return pauseGate.isOpen() && !databases.isReadOnly() && !isLeaseOver();
    }

    /** Whether another node may have replaced this one by now. */
    public boolean isLeaseOver() {
        return ownership.lease().isOver(runtime.nanoTime(), clock.nowMs());
    }

    /** Creates a call for one thread that changes keys without a client. Nobody waits for its commits. */
    public Call newCall() {
        return new Call(databases, commitMode.path(), commandStats.newShard(), runtime.newRandom(), events);
    }

    /** Creates an evictor for one thread. */
    public Evictor newEvictor() {
        return new Evictor(runtime, newCall(), clock, this::mayRemoveKeys);
    }
}
