package dev.rondo.server.client;

import static dev.rondo.server.commit.PendingCommit.ALL_SLOTS;

import dev.rondo.server.command.Errors;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.net.Connection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The slots that a client must not use for the moment, because one of its requests got an error that invites a repeat,
 * such as MOVED. The requests behind it for the same slot get this error too. Otherwise they would take effect before
 * the repeated one.
 *
 * <p>A fence ends with the client's {@linkplain Connection#atEndOfPipeline pipeline}. The shared link of a gateway has
 * no such end, so the gateway {@linkplain #lift lifts} the fence when it has seen the error.
 *
 * <p>Changed on the client's event loop. The thread of a script may read it.
 */
public final class SlotFence {
    private final Client client;
    private volatile @Nullable Map<Integer, String> errors; // by slot; null if no slot is fenced
    private final Runnable liftAll = this::liftAll;

    SlotFence(Client client) {
        this.client = client;
    }

    /** Whether any slot is fenced. */
    public boolean isUp() {
        return errors != null;
    }

    /** The error for a request that uses this slot; null if the request may run. */
    public @Nullable String error(int slot) {
        Map<Integer, String> all = errors;
        return all == null ? null : all.getOrDefault(slot, all.get(ALL_SLOTS));
    }

    /** The error for a request with any slots; null if it may run. */
    public @Nullable String error(RequestSlots request) {
        Map<Integer, String> all = errors;
        if (all == null) {
            return null;
        }
        return request.find().stream()
                .flatMap(slot -> slot == ALL_SLOTS ? all.values().stream() : Stream.ofNullable(error(slot)))
                .findFirst()
                .orElse(null);
    }

    /**
     * Fences a slot after an error that invites a repeat.
     *
     * @param slot an index, or {@link PendingCommit#ALL_SLOTS}
     * @param error without the leading '-'
     */
    public void raise(int slot, String error) {
        boolean wouldStay =
                client.gateway().isSharedLink() && (slot == ALL_SLOTS || error.equals(Errors.BEHIND_ANOTHER));
        if (error(slot) != null || wouldStay) { // a gateway lifts nothing after these
            return;
        }
        if (errors == null) {
            errors = new ConcurrentHashMap<>();
        }
        boolean isAboutAnotherSlot = Errors.isMoved(error) && !Errors.isMoved(error, slot);
        errors.put(slot, client.gateway().isSharedLink() || isAboutAnotherSlot ? Errors.BEHIND_ANOTHER : error);
        if (!client.gateway().isSharedLink()) {
            client.connection().atEndOfPipeline(liftAll);
        }
    }

    private void liftAll() {
        errors = null;
    }

    /** Lets requests for a slot run again. */
    public void lift(int slot) {
        Map<Integer, String> all = errors;
        if (all != null && all.remove(slot) != null && all.isEmpty()) {
            errors = null;
        }
    }
}
