package dev.rondo.server.command;

/**
 * How a request uses the slots of its keys.
 *
 * @param writes whether the request may write
 * @param grows whether the request may need more memory
 * @param onReplicas when a replica may run the request
 */
public record SlotUse(boolean writes, boolean grows, OnReplicas onReplicas) {
    /** When a replica may run a request. */
    public enum OnReplicas {
        NEVER,
        /** For clients that have sent READONLY. */
        IF_READONLY,
        /** For requests on shard channels. Their messages reach every node that has the slot. */
        ALWAYS
    }

    /** The slot use of a transaction or script. */
    public static SlotUse ofGroup(boolean writes, boolean grows) {
        return new SlotUse(writes, grows, writes ? OnReplicas.NEVER : OnReplicas.IF_READONLY);
    }

    /** Whether this client may use a replica that is in sync. */
    public boolean mayUseReplica(Caller caller) {
        return onReplicas == OnReplicas.ALWAYS
                || onReplicas == OnReplicas.IF_READONLY && caller.options().isReadOnly();
    }
}
