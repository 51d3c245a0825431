package dev.rondo.server.command;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.ReplyWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The wait of a blocking command for one of its keys, and what the command does when the wait ends. Immutable.
 *
 * @param keys the keys to wait for; the first key that is ready serves the client
 * @param target another key that the command writes to; null if there is none
 * @param timeoutMs maximum wait in milliseconds; 0 for no timeout
 * @param taker serves the client from a key that is ready
 * @param giveUp writes the reply after a timeout, or if the command must not block
 */
public record KeyWait(
        byte[][] keys, byte @Nullable [] target, long timeoutMs, Taker taker, Consumer<ReplyWriter> giveUp) {
    /** A time that never comes. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Creates a wait for a command that writes to no other key and replies with a null array after a timeout. */
    public static KeyWait on(byte[][] keys, long timeoutMs, Taker taker) {
        return new KeyWait(keys, null, timeoutMs, taker, ReplyWriter::nullArray);
    }

    /** Whether the command uses only one key. */
    public boolean hasOneKey() {
        return target == null && keys.length == 1;
    }

    /** Serves a client from a key. Called while the slots of the key and of the target are locked. */
    public interface Taker {
        /** Whether the key has something for the client. If so, the client is certain to be served. */
        boolean isReady(@Nullable Entry entry);

        /** Whether a key can become ready without a change. */
        default boolean dependsOnTime() {
            return false;
        }

        /** If the wait {@link #dependsOnTime}: the Unix time in milliseconds from which the key counts as ready. */
        default long readyAtMs(Entry entry) {
            return NEVER;
        }

        /** Whether the deletion of a key can end the wait. */
        default boolean waitsForDeletion() {
            return false;
        }

        /** A request that waits for the same, also if the keys change before it runs. It has the same timeout. */
        default byte[][] repeatable(byte[][] request) {
            return request;
        }

        /** Serves the client from a ready key and replies. The effects are those of the non-blocking command. */
        public void take(Call call, byte[] key);
    }

    /** Pops elements from collections of one type. These are ready as soon as they exist. */
    @FunctionalInterface
    public interface Popper {
        /** Pops from the collection of the entry, and replies. */
        void pop(Call call, Entry entry);

        default Taker from(DataType<?> type) {
            return new Taker() {
                @Override
                @SuppressWarnings("ReferenceEquality")
                public boolean isReady(@Nullable Entry entry) {
                    return entry != null && entry.type() == type;
                }

                @Override
                public void take(Call call, byte[] key) {
                    Entry entry = call.keys().write(key);
                    if (entry != null) {
                        pop(call, entry);
                    }
                }
            };
        }
    }

    /**
     * Serves the client from the first key that exists. Returns false if no key exists.
     *
     * @throws CommandException if the key has the wrong type
     */
    public boolean take(Call call) {
        for (byte[] key : keys) {
            Entry entry = call.keys().write(key);
            if (entry != null) {
                if (!taker.isReady(entry)) {
                    throw CommandException.wrongType();
                }
                taker.take(call, key);
                return true;
            }
        }
        return false;
    }

    /** Like {@link #take}, but blocks the client if no key exists. */
    public void takeOrWait(Call call) {
        if (!take(call)) {
            call.await(this);
        }
    }
}
