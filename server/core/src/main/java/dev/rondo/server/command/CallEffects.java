package dev.rondo.server.command;

import dev.rondo.server.commit.Changes;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of a call until its commit. A command that has changed data is propagated as the client sent it,
 * unless the command names other effects with {@link #propagate}. This class adds the selected database to each effect.
 * Confined to the thread of its {@link Call}.
 */
public final class CallEffects {
    private final Call call;
    private final Changes changes;
    private final EffectBudget budget;

    // Of the whole call:
    private @Nullable Slot versionSlot;
    private long version;
    private long scriptBytes;

    // Of the present command:
    private boolean dirty;
    private boolean isExplicit;

    CallEffects(Call call, Changes changes, EffectBudget budget) {
        this.call = call;
        this.changes = changes;
        this.budget = budget;
    }

    // ---- for commands ----

    /** Whether the command has changed anything. */
    public boolean isDirty() {
        return dirty;
    }

    /**
     * Rejects the command unless the log has room for more effects. A command with several effects, or with one that
     * can be larger than its request, must call this before it changes anything. Calls add up.
     *
     * @param effects the most effects beyond the first one. Each may have the key, and some words and numbers
     * @param bytes the size of all further arguments, except for one copy of those in the request
     */
    public void requireRoom(byte[] key, long effects, long bytes) {
        requireRoom(effects, effects * (key.length + EffectBudget.WORDS_BYTES) + bytes);
    }

    /** The same if {@code bytes} has everything that the effects add to the request. */
    public void requireRoom(long effects, long bytes) {
        assert !dirty : "a refusal would come after a change";
        if (!call.isApplying()) {
            budget.require(effects, bytes);
        }
    }

    /** Adds an effect, which is propagated instead of the client's command. Every replay must give the same result. */
    public void propagate(byte[]... command) {
        propagate(call.effectSlot(), call.keyspace().database(), command);
    }

    /** Like {@link #propagate(byte[]...)}, for a change of the given slot, which must be locked. */
    public void propagate(Slot home, byte[]... command) {
        propagate(home, home.database(), command);
    }

    private void propagate(Slot home, int database, byte[]... command) {
        isExplicit = true;
        if (!call.isApplying()) {
            budget.countOwn(command);
            add(home, command, database);
        }
    }

    private void add(Slot home, byte[][] command, int database) {
        Effects effects = changes.of(home);
        effects.borrow(call.borrowed());
        effects.add(0, DatabaseEffects.of(call.prefix(), command), database);
    }

    /** Declares that the changes of the command need not be propagated. */
    public void propagateNothing() {
        isExplicit = true;
    }

    // ---- for the other parts of the call ----

    /** Notes that the command has changed data. */
    void markDirty() {
        dirty = true;
    }

    /** The version of everything that this call writes to the slot. */
    long stamp(Slot home) {
        if (versionSlot != home) {
            versionSlot = home;
            version = changes.stamp(home, call.nowMs());
        }
        return version;
    }

    /**
     * Called before a locked slot changes. {@link #abort} then includes the slot, even if the command only
     * reads.
     */
    void changing(Slot home) {
        changes.of(home);
    }

    /** Adds an effect that is not part of the client's command. It keeps the version of the entry. */
    void addMaintenance(Slot home, Entry entry, byte[]... command) {
        budget.count(command);
        changes.of(home).add(entry.version(), DatabaseEffects.of(entry.prefix(), command), home.database());
    }

    /** Adds the deletion of a key that is missing here, but that another node may have. */
    void addDeletion(Slot home, byte[] key) {
        byte[][] effect = DatabaseEffects.of(call.prefix(), KeyExpiry.DEL, key);
        budget.count(effect);
        changes.of(home).add(0, effect, home.database());
    }

    /** Adds the effect of a flush in a sharded cluster: for all databases, or for the selected one. */
    void addFlush(Slot home, boolean allDatabases) {
        isExplicit = true;
        changes.of(home).add(allDatabases ? DatabaseEffects.flushAll() : DatabaseEffects.flush(call.prefix()));
    }

    /** The memory of the commands with which the present script has changed data. */
    long scriptBytes() {
        return scriptBytes;
    }

    // ---- for the code that runs commands ----

    /** Called when the next request, transaction or script begins. */
    void begin() {
        versionSlot = null;
        scriptBytes = 0;
        changes.clear();
        budget.clear();
    }

    /** Lets a replay write the version that the primary has written. */
    void useVersion(Slot target, long recordedVersion) {
        versionSlot = target;
        version = recordedVersion;
    }

    void beginCommand() {
        dirty = false;
        isExplicit = false;
        budget.beginCommand();
    }

    /**
     * Called after a command. If the command has changed data and named no effects, the command itself becomes the
     * effect.
     */
    public void collect() {
        assert budget.isKept() : call.spec().fullName() + " has not announced its effects: see CallEffects.requireRoom";
        if (dirty && call.isInScript()) {
            scriptBytes += ObjectSize.ofArrays(call.arguments());
        }
        if (dirty && !isExplicit && !call.isApplying()) {
            if (call.isInGroup()) {
                budget.count(call.arguments());
            }
            add(call.effectSlot(), call.argumentsWithGap(), call.keyspace().database());
        }
    }

    /**
     * Called when a fault has aborted the command. Nobody knows what the command has changed, so the nodes with copies
     * of its slots will compare their copies.
     */
    public void abort() {
        Slot effectSlot = call.effectSlotOrNull();
        if (effectSlot != null && !call.spec().is(Flag.READONLY)) {
            changes.of(effectSlot);
        }
        boolean namesItsKeys = effectSlot != null
                && call.callerOrNull() != null
                && call.spec().is(Flag.WRITE)
                && call.spec().hasKeys();
        changes.incomplete(namesItsKeys ? call.argumentsWithGap() : null);
    }
}
