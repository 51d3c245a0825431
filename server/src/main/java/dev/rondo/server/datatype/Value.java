package dev.rondo.server.datatype;

import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.StringValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key that is not a string: a list, set, sorted set, hash or stream. (Strings need no object of their
 * own; see {@link StringValue}.) Values change in place. They are read and changed only under the lock of the key's
 * slot. They use no clock, randomness or configuration except for what callers pass to them.
 *
 * <p>A collection that becomes empty is removed with its key, so a slot never has an empty one. Only streams may be
 * empty.
 */
public abstract class Value {
    /** Is told of each change of a hash, set or sorted set. Lists and streams tell nothing. */
    public interface MemberObserver {
        /** Called before a member is written or removed, but not for the removal of a missing one. */
        void changing(byte[] member);
    }

    private long accountedBytes;
    private @Nullable List<MemberObserver> observers; // null while there are none

    public abstract DataType type();

    /** Redis's name for the present encoding, as OBJECT ENCODING returns it. */
    public abstract String encoding();

    /** The number of elements. */
    public abstract long size();

    /**
     * The number of pieces that are freed one by one: elements, or nodes of several elements; 1 in a compact encoding.
     */
    public abstract long pieces();

    /**
     * The Unix time in milliseconds at which the first part of the value expires; {@link Long#MAX_VALUE} if none does.
     */
    public long earliestExpiryMs() {
        return Long.MAX_VALUE;
    }

    /** The elements, if they alone are enough to restore the value with its encoding; otherwise null. */
    protected Packing.@Nullable Elements elements() {
        return null;
    }

    /** An independent copy in the same encoding. */
    public abstract Value copy();

    /** Estimated bytes of memory. For a long list or stream, the estimate is based on a sample. */
    public abstract long footprintBytes();

    /** As {@link #footprintBytes}, but takes only a few steps, whatever the size. May be some changes behind. */
    protected long quickFootprintBytes() {
        return footprintBytes();
    }

    /** Bytes of memory as last recorded in the account of the slot; 0 if never recorded. */
    public final long accountedBytes() {
        return accountedBytes;
    }

    /** Records the present size in memory and returns it. */
    public final long account() {
        accountedBytes = quickFootprintBytes();
        return accountedBytes;
    }

    /** Changes to the encoding that Redis would use under these limits. For values that were created elsewhere. */
    public abstract void fit(Limits limits);

    /** Tells the observer of all changes, until {@link #unobserve}. Copies of the value have no observers. */
    public final void observe(MemberObserver observer) {
        if (observers == null) {
            observers = new ArrayList<>(1);
        }
        observers.add(observer);
    }

    /** Does nothing if the observer is not present. */
    public final void unobserve(MemberObserver observer) {
        if (observers != null && observers.remove(observer) && observers.isEmpty()) {
            observers = null;
        }
    }

    /** The present observers. The list must not be changed. */
    public final List<MemberObserver> observers() {
        return observers == null ? List.of() : observers;
    }

    public final boolean isObserved() {
        return observers != null;
    }

    /** Must be called before each change of a field or member. */
    protected final void changing(byte[] member) {
        if (observers != null) {
            for (MemberObserver observer : observers) {
                observer.changing(member);
            }
        }
    }
}
