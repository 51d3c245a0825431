package dev.rondo.server.client;

import static dev.rondo.server.commit.PendingCommit.ALL_SLOTS;

import dev.rondo.server.command.Flag;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.PendingCommit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a client that have changed nothing, and wait until a majority confirms this node as the leader. If
 * that fails, the client should repeat them at the next leader. But its later requests have run meanwhile. So:
 *
 * <ul>
 *   <li>If a later request may have written to the slot, the read gets an error that invites no repeat.
 *   <li>Otherwise the read is redirected, and so are all later requests for the slot, also reads that have run.
 * </ul>
 *
 * <p>A write that finds nothing to change, such as DEL of a missing key, counts as a read. Confined to the client's
 * event loop.
 */
public final class UnconfirmedReads {
    /** The error for a read that can neither be confirmed nor repeated. */
    public static final String OVERTAKEN = "NOQUORUM No majority has confirmed the reply in time. The command has"
            + " changed nothing, but later commands for its slot may have.";

    /** The error for all reads of a slot with a number below {@code end}. */
    private record Redirect(String error, long end) {}

    private final Client client;
    private long added;
    private long settled;
    // The maps have slots or ALL_SLOTS as their keys. They are empty while no read waits.
    private Map<Integer, Long> readsBeforeWrite = new HashMap<>();
    private Map<Integer, Redirect> redirects = new HashMap<>();

    UnconfirmedReads(Client client) {
        this.client = client;
    }

    public boolean isEmpty() {
        return settled == added;
    }

    /** Adds a read of a slot, or of {@link PendingCommit#ALL_SLOTS}. {@link Read#settle} must follow. */
    public Read add(int slot) {
        return new Read(added++, slot);
    }

    /** Notes that the client has written to a slot, or to {@link PendingCommit#ALL_SLOTS}, behind the reads so far. */
    public void wrote(int slot) {
        readsBeforeWrite.put(slot, added);
    }

    /** One request. */
    public final class Read {
        private final long number;
        private final int slot;

        private Read(long number, int slot) {
            this.number = number;
            this.slot = slot;
        }

        /** Whether all earlier reads are settled. The reply to this one depends on theirs. */
        public boolean isNext() {
            return number <= settled;
        }

        /** Whether a later write forbids a redirection, and would confirm this read with its commit. */
        public boolean awaitsLaterWrite() {
            return slot != ALL_SLOTS && isOvertaken();
        }

        /** Whether a later request has written to the slot, or is under way and still can. */
        private boolean isOvertaken() {
            if (ofSlot(readsBeforeWrite).anyMatch(reads -> reads > number)) {
                return true;
            }
            RequestSlots suspended = client.request().suspended();
            return suspended != null
                    && !suspended.spec().is(Flag.READONLY)
                    && suspended.find().stream()
                            .anyMatch(other -> other == slot || other == ALL_SLOTS || slot == ALL_SLOTS);
        }

        private <T> Stream<T> ofSlot(Map<Integer, T> map) {
            return slot == ALL_SLOTS
                    ? map.values().stream()
                    : Stream.of(slot, ALL_SLOTS).map(map::get).filter(Objects::nonNull);
        }

        /**
         * Decides on the reply.
         *
         * @param redirection the error that makes the client ask again; null if the read is confirmed
         * @return the error for the client; null if it gets the normal reply
         */
        public @Nullable String settle(@Nullable String redirection) {
            String error = redirection == null && !redirects.isEmpty() ? earlierRedirection() : redirection;
            if (error != null && isOvertaken()) {
                error = OVERTAKEN;
            } else if (error != null) {
                if (redirection != null) {
                    redirects.put(slot, new Redirect(error, added));
                }
                client.fence().raise(slot, error);
            }
            settled = Math.max(settled, number + 1);
            if (isEmpty() && !(readsBeforeWrite.isEmpty() && redirects.isEmpty())) { // a map never shrinks
                readsBeforeWrite = new HashMap<>();
                redirects = new HashMap<>();
            }
            return error;
        }

        private @Nullable String earlierRedirection() {
            return ofSlot(redirects)
                    .filter(each -> number < each.end)
                    .map(each -> slot == ALL_SLOTS ? CommitMode.UNCONFIRMED_KEYSPACE : each.error)
                    .findAny()
                    .orElse(null);
        }
    }
}
