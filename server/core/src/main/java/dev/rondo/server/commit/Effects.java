package dev.rondo.server.commit;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.request.BorrowedValue;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The effects of one command or transaction on one slot: commands that repeat the change exactly, on any node and at
 * any time. Expiries are absolute, and random choices are resolved. The commands are applied together or not at all.
 * Reused; confined to one thread, filled and read under the slot's lock. {@link Changes} keeps separate effects for
 * each slot.
 */
public final class Effects {
    private static final byte[][][] NO_COMMANDS = {};
    private static final long[] NO_VERSIONS = {};
    private static final int[] NO_DATABASES = {};

    private @Nullable Slot slot;
    private long stamp;
    private boolean hasWrite;
    private boolean incomplete;
    private byte @Nullable [][] abortedCommand;
    private boolean lost;
    private int size;
    private BorrowedValue borrowed = BorrowedValue.NONE;

    // Most requests have one effect. It is in fields, because they have padding and the arrays don't.
    private byte @Nullable [][] firstCommand;
    private long firstVersion; // 0 = the version of the batch
    private int firstDatabase;

    // The other effects, at their indexes. Index 0 is unused.
    private byte[][][] commands = NO_COMMANDS;
    private long[] versions = NO_VERSIONS;
    private int[] databases = NO_DATABASES;

    /** Removes all effects, and starts to collect the effects on {@code newSlot}. */
    public void begin(Slot newSlot) {
        clear();
        slot = newSlot;
    }

    /** Whether a slot is set, because it has changed or is about to change. */
    boolean hasBegun() {
        return slot != null;
    }

    boolean isOf(Slot other) {
        return slot == other;
    }

    /**
     * The slot that all effects belong to. Without a cluster, this is the first of possibly several slots: see {@link
     * Changes}.
     */
    public Slot slot() {
        return Objects.requireNonNull(slot);
    }

    /** Sets the value that a null stands for in the commands. */
    public void borrow(BorrowedValue value) {
        borrowed = value;
    }

    public BorrowedValue borrowed() {
        return borrowed;
    }

    /**
     * Adds one command on database 0, with the version of the batch. The caller must not change the array afterwards.
     */
    public void add(byte[][] command) {
        add(0, command, 0);
    }

    /**
     * Adds one command.
     *
     * @param version the version that the entry keeps, if the command is not part of a client's request; otherwise 0
     * @param database the number of the database that the command runs in
     */
    public void add(long version, byte[][] command, int database) {
        if (size == 0) {
            firstVersion = version;
            firstDatabase = database;
            firstCommand = command;
            size = 1;
        } else {
            addOther(version, command, database);
        }
    }

    private void addOther(long version, byte[][] command, int database) {
        if (size >= databases.length) { // grows last, in case the memory runs out
            commands = Arrays.copyOf(commands, 2 * size);
            versions = Arrays.copyOf(versions, 2 * size);
            databases = Arrays.copyOf(databases, 2 * size);
        }
        versions[size] = version;
        databases[size] = database;
        commands[size++] = command;
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** The size of all arguments. */
    public long sizeBytes() {
        long bytes = 0;
        for (int i = 0; i < size; i++) {
            bytes += borrowed.sizeOf(commandWithGap(i));
        }
        return bytes;
    }

    /** The size of the arguments of a command. */
    public static long sizeBytes(byte[][] command) {
        long bytes = 0;
        for (byte[] argument : command) {
            bytes += argument.length;
        }
        return bytes;
    }

    /** The size of some arguments. */
    public static long sizeBytes(List<byte[]> arguments) {
        long bytes = 0;
        for (byte[] argument : arguments) {
            bytes += argument.length;
        }
        return bytes;
    }

    /** The name and arguments. They must not be changed. */
    public byte[][] command(int index) {
        return borrowed.fill(commandWithGap(index));
    }

    /** As {@link #command}, for encoding it: the {@link #borrowed} argument is null, and is not copied. */
    public byte[][] commandWithGap(int index) {
        return index == 0 ? Objects.requireNonNull(firstCommand) : commands[index];
    }

    /**
     * The number of the database that the command runs in. It can differ from that of {@link #slot}. It is 0 in a
     * sharded cluster, which has {@link DatabaseEffects} instead.
     */
    public int database(int index) {
        return index == 0 ? firstDatabase : databases[index];
    }

    /**
     * The version of the keys that the command has written. The slot can have a later one: it is unlocked between the
     * commands of a script, and its metadata can change then.
     */
    public long version(int index) {
        long own = index == 0 ? firstVersion : versions[index];
        if (own != 0) {
            return own;
        }
        return stamp != 0 ? stamp : slot().position().lastVersion();
    }

    /** Notes that a key has got a new version, so the batch needs an effect. */
    void noteWrite() {
        hasWrite = true;
    }

    boolean hasWrite() {
        return hasWrite;
    }

    /** The version that the client's writes in this batch share; 0 until there is one, and without a cluster. */
    long stamp() {
        return stamp;
    }

    void stamp(long newStamp) {
        stamp = newStamp;
    }

    /** Whether a fault has aborted a command, so that it may have changed more than the effects say. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** The command that made the effects incomplete, if only its keys can have further changes; otherwise null. Its
     * {@linkplain BorrowedValue value} may be missing. */
    public byte @Nullable [][] abortedCommand() {
        return abortedCommand;
    }

    void incomplete(byte @Nullable [][] command) {
        abortedCommand = incomplete ? null : command;
        incomplete = true;
    }

    /**
     * Whether the slot does not have these changes any more, because it was taken from the script that made them. This
     * is possible only in commit mode {@code raft}.
     */
    public boolean isLost() {
        return lost;
    }

    /** Marks the changes as lost. */
    public void lost() {
        lost = true;
    }

    /** Releases the commands. */
    public void clear() {
        while (size > 1) {
            commands[--size] = null;
        }
        firstCommand = null;
        borrowed = BorrowedValue.NONE;
        size = 0;
        slot = null;
        stamp = 0;
        hasWrite = false;
        incomplete = false;
        abortedCommand = null;
        lost = false;
    }
}
