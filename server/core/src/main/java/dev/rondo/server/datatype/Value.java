package dev.rondo.server.datatype;

import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.RdbValue;
import dev.rondo.server.rdb.RdbWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key that is not a string. (Strings need no object of their own; see {@link StringValue}.) Values
 * change in place. They are read and changed only under the lock of the key's slot. They use no clock, randomness or
 * configuration except for what callers pass to them. A slot never keeps a value that {@link #isEmpty}.
 */
public abstract class Value implements RdbValue {
    /** Is told of each change of a value, if its type uses {@link MemberItems}. */
    public interface MemberObserver {
        /** Called before a member is written or removed, but not for the removal of a missing one. */
        void changing(byte[] member);
    }

    private long accountedBytes;
    private @Nullable List<MemberObserver> observers; // null while there are none

    public abstract DataType<?> type();

    @Override
    public final boolean isEmpty() {
        return DataType.of(this).isEmpty(this);
    }

    @Override
    public final int rdbType(Dialect dialect) {
        return DataType.of(this).codec().typeOf(this, dialect);
    }

    @Override
    public final @Nullable ModuleId moduleId() {
        return DataType.of(this).codec().moduleId();
    }

    @Override
    public final void writeTo(RdbWriter out) {
        DataType.of(this).codec().write(this, out);
    }

    /** Redis's name for the present encoding, as OBJECT ENCODING returns it. */
    public String encoding() {
        return "raw"; // as for all values of modules
    }

    /** The number of elements. */
    public abstract long size();

    /**
     * The number of parts that are freed or sent one by one: elements, or nodes of several elements; 1 in a compact
     * encoding. A full sync sends a value in pieces only if it has several.
     */
    public long pieces() {
        return size();
    }

    /**
     * The Unix time in milliseconds at which the first part of the value expires; {@link Long#MAX_VALUE} if none does.
     */
    public long earliestExpiryMs() {
        return Long.MAX_VALUE;
    }

    /** An independent copy in the same encoding. */
    public abstract Value copy();

    /** Estimated bytes of memory. Called after each change, unless {@link #quickFootprintBytes} is overridden. */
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
    public void fit(Limits limits) {}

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
