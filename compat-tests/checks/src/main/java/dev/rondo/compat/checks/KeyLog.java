package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All writes that were attempted on one key, or on the two keys of a transaction. Clients add to the log. The checker
 * reads it while all clients pause. Only one client uses a register or a counter.
 */
final class KeyLog {
    /** How the key is used. */
    enum Kind {
        /** Many clients append tokens, each token once. */
        APPENDS,
        /** One client appends the same token to two keys in a transaction. */
        TRANSACTIONS,
        /** One client sets ascending values, or deletes the key. */
        REGISTER,
        /** One client sets the key once and may delete it once later. Otherwise the key is left alone. */
        RESTING,
        /** One client increments the key by one. */
        COUNTER;

        /** Whether the operations have a total order, so that the last one that happened determines the value. */
        boolean isRegister() {
            return this == REGISTER || this == RESTING;
        }
    }

    /** Maximum delay after which a request without a reply may still take effect. */
    static final long MAX_DELAY_NS = 60_000_000_000L;

    final Kind kind;
    final List<String> keys;
    private final List<Op> ops = new ArrayList<>();

    // For a counter: the value in the last reply, and the number of increments since then that may have happened.
    long counted;
    long uncertain;
    /** Time at which the value was {@link #counted}. */
    long countedNs;
    /** For a transaction: the last check at which both keys were equal. */
    long equalNs = Long.MIN_VALUE;

    KeyLog(Kind kind, String... keys) {
        this.kind = kind;
        this.keys = List.of(keys);
    }

    String key() {
        return keys.get(0);
    }

    /** A request for this key. */
    Request request(int node, long fromNs, long toNs) {
        return new Request(Request.slotOf(key()), node, fromNs, toNs);
    }

    synchronized Op begin(long number, boolean deletes, long nowNs) {
        Op op = new Op(number, deletes, nowNs);
        ops.add(op);
        return op;
    }

    synchronized int size() {
        return ops.size();
    }

    /** Returns a copy, in the order in which the operations began. */
    synchronized List<Op> ops() {
        return List.copyOf(ops);
    }

    /** Returns the newest acknowledged operation, or null if there is none. */
    synchronized @Nullable Op lastAcknowledged() {
        for (int i = ops.size() - 1; i >= 0; i--) {
            if (ops.get(i).isAcknowledged()) {
                return ops.get(i);
            }
        }
        return null;
    }

    /** Returns the operation that wrote this value of a register, or null if there is none. */
    synchronized @Nullable Op find(long number) {
        for (int i = ops.size() - 1; i >= 0 && ops.get(i).number >= number; i--) {
            if (ops.get(i).number == number) {
                return ops.get(i);
            }
        }
        return null;
    }

    /** Returns the newest deletion that may have happened, or null if there is none. */
    synchronized @Nullable Op lastDeletion() {
        for (int i = ops.size() - 1; i >= 0; i--) {
            if (ops.get(i).deletes && ops.get(i).status != Op.Status.REFUSED) {
                return ops.get(i);
            }
        }
        return null;
    }

    /** Returns the oldest deletion from {@code number} on that may have happened, or null if there is none. */
    synchronized @Nullable Op firstDeletionFrom(long number) {
        Op first = null;
        for (int i = ops.size() - 1; i >= 0 && ops.get(i).number >= number; i--) {
            if (ops.get(i).deletes && ops.get(i).status != Op.Status.REFUSED) {
                first = ops.get(i);
            }
        }
        return first;
    }

    /**
     * Whether this value of a register (null if missing) may come from an unanswered write that took effect after
     * {@code afterNs}. The time of the read does not matter: such a value stays until the next write.
     */
    synchronized boolean mayComeLate(@Nullable Long value, long afterNs) {
        long sinceNs = afterNs - MAX_DELAY_NS;
        for (int i = ops.size() - 1; i >= 0 && ops.get(i).startNs >= sinceNs; i--) {
            Op op = ops.get(i);
            if (op.status == Op.Status.UNKNOWN && (value == null ? op.deletes : op.number == value)) {
                return true;
            }
        }
        return false;
    }

    /** The acknowledged writes of a register that should have replaced this value (null if it is missing). */
    synchronized List<Op> overwriting(@Nullable Long value) {
        Op deletion = value == null ? lastDeletion() : null;
        long shown = value != null ? value : deletion != null ? deletion.number : 0;
        List<Op> missing = new ArrayList<>();
        for (int i = ops.size() - 1; i >= 0 && ops.get(i).number > shown; i--) {
            Op op = ops.get(i);
            if (op.isAcknowledged() && !op.lost && !mayComeLate(value, op.startNs)) {
                missing.add(op);
            }
        }
        Collections.reverse(missing);
        return missing;
    }

    /** The acknowledged increments that have returned more than this value, and are not known to be lost. */
    synchronized List<Op> countedBeyond(long value) {
        return ops.stream()
                .filter(op -> op.isAcknowledged() && !op.lost && op.count > value)
                .toList();
    }
}
