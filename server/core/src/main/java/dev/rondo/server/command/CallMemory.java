package dev.rondo.server.command;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.memory.MemoryPolicy;
import dev.rondo.server.memory.MemoryReservations;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.MemoryBudget;

/**
 * Checks that there is memory for what a command stores, computes and replies. A command asks before it allocates or
 * changes anything, so a refusal leaves all keys as they were. Confined to the thread of its {@link Call}.
 */
public final class CallMemory {
    private final Call call;
    private final MemoryPolicy policy;
    private final MemoryReservation growth;
    private final MemoryReservation working;
    private final MemoryReservation forced;

    CallMemory(Call call, NodeMemory memory) {
        this.call = call;
        this.policy = memory.policy();
        MemoryReservations account = memory.reservations();
        this.growth = new MemoryReservation(account::tryReserveGrowth, account::releaseGrowth);
        this.working = new MemoryReservation(account::tryReserve, account::release);
        this.forced = new MemoryReservation(
                bytes -> {
                    account.force(bytes);
                    return true;
                },
                account::releaseForced);
    }

    /**
     * Rejects the command unless this node and its replicas have room for {@code bytes} more of data. A command that
     * can store much more than its arguments must call this before it allocates or changes anything. Calls add up. A
     * replay is never rejected, because the primary has already accepted the write. It closes clients if necessary.
     */
    public void requireRoom(long bytes) {
        (call.mustObey() ? forced : growth).add(bytes);
    }

    /** Rejects the command if one value would exceed the node's limit. A cache would evict all its keys for it. */
    public void requireFit(long valueBytes) {
        if (!call.mustObey() && !policy.mayStoreValue(valueBytes)) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** As {@link #requireRoom}, for memory that the command needs only while it runs, and only on this node. */
    public void requireWorkingRoom(long bytes) {
        (call.mustObey() ? forced : working).add(bytes);
    }

    /** Requires room for one more member of a result. A command that writes is taken to store its result. */
    public void requireRoomFor(byte[] member) {
        if (call.spec().is(Flag.WRITE)) {
            requireRoom(ObjectSize.MEMBER_BYTES + member.length);
        } else {
            requireWorkingRoom(ObjectSize.MEMBER_BYTES); // large members are shared with their source
        }
    }

    /** For a command that keeps the values of any number of keys. {@link Entry#value} copies a packed one. */
    public void requireRoomToKeep(Entry entry) {
        if (entry.unpacked() == null) {
            requireWorkingRoom(Footprint.of(entry));
        }
    }

    /** Serializes a value, or rejects the command if there is no room for the payload and for its buffer. */
    public byte[] dump(Entry entry) {
        requireWorkingRoom(2 * Footprint.of(entry));
        return DumpPayload.of(entry.value());
    }

    /** Rejects the command unless there is room to copy so many bytes of its arguments into a slot. */
    public void requireRoomToCopy(long bytes) {
        if (bytes <= MemoryBudget.UNRESERVED_BYTES) {
            return;
        }
        if (!call.mustObey() && !policy.mayCopy(bytes)) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
        requireWorkingRoom(bytes);
    }

    /** Called before each command. A transaction or script passes the gates only once, but can write without end. */
    public void requireRoomInGroup() {
        if (!call.isInGroup() || !call.spec().is(Flag.WRITE)) {
            return;
        }
        call.effects().requireRoom(0, 0);
        long scriptEffectBytes = call.effects().scriptBytes();
        // The effects of a script stay on the heap until it ends, and are then encoded.
        boolean hasTooManyEffects = !policy.mayCopy(scriptEffectBytes);
        if (hasTooManyEffects
                || call.spec().is(Flag.DENYOOM) && !policy.mayGrowBy(Effects.sizeBytes(call.arguments()))) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** Called after each command. What it has stored counts as data by then. */
    void release() {
        growth.release();
        working.release();
        forced.release();
    }

    /**
     * Rejects the command if its reply had no room. A command that removes what it replies calls this between the two
     * steps. A transaction goes on, because its client may get no reply that shows the refusal.
     */
    public void requireWholeReply() {
        if (call.reply().isCut() && (call.isInScript() || !call.isInGroup())) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** Called after a command. Replaces a reply that had no room with an error that tells whether anything changed. */
    public void replaceCutReply(CommandSpec command, int start) {
        if (call.reply().isCut()) {
            boolean isUnchanged = command.is(Flag.READONLY)
                    || command.is(Flag.WRITE) && !call.effects().isDirty();
            call.reply().replaceIfCut(start, isUnchanged ? Errors.OUT_OF_MEMORY : Errors.REPLY_TOO_LARGE);
        }
    }
}
