package dev.rondo.compat.simulation.disk;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The storage of one machine. It outlives processes, and a power cut keeps for certain only what they have synced. The
 * same seed and the same calls give the same results. Only one thread may run at a time.
 */
public final class SimulatedDisk {
    /** The view of one process. */
    public interface Mount {
        /** The files, with Unix paths and the working directory "/". */
        FileSystem files();

        /**
         * The process has died. Its files are closed, its locks are released, and each later operation throws an
         * {@link IOException}. What it has written stays in the page cache.
         */
        void close();
    }

    /** Hears of each operation before it takes effect. */
    @FunctionalInterface
    public interface Listener {
        /**
         * May suspend the caller while other tasks use the disk. If it throws, the operation has no effect.
         *
         * @param path absolute; for a channel the path that opened it, and for a move the source
         * @param bytes what a read or write asks for, or the unsynced bytes of a file to sync; otherwise 0
         */
        void before(Operation operation, Path path, long bytes) throws IOException;
    }

    /** What a process asks of the disk. */
    public enum Operation {
        READ,
        /** A write, or the truncation of an open file. */
        WRITE,
        SYNC,
        /** Opening, listing, locking, changing names, and asking for attributes or space. */
        METADATA
    }

    private final SplittableRandom random;
    private final Device device = new Device();
    private final List<SimulatedFileSystem> mounts = new ArrayList<>();
    private FileTree tree;

    public SimulatedDisk(SplittableRandom random) {
        this.random = random;
        this.tree = new FileTree(device, random);
    }

    public Mount mount(Listener listener) {
        mounts.removeIf(each -> !each.isOpen());
        SimulatedFileSystem mount = new SimulatedFileSystem(tree, device, listener);
        mounts.add(mount);
        return mount;
    }

    /**
     * Closes all mounts, and forgets by chance what was not synced. Afterwards, all that exists is durable.
     *
     * <ul>
     *   <li>Content is durable after a force of its file. Each other sector holds any content that it has had since.
     *   <li>A name is durable after a force of its directory. Of the other changes to names, a prefix survives.
     * </ul>
     */
    public void powerCut() {
        closeMounts();
        tree.recover(new PowerCut(random));
    }

    /** A {@link #powerCut} that keeps nothing of what was not synced. */
    public void loseAllUnsynced() {
        closeMounts();
        tree.recover(PowerCut.losingAll(random));
    }

    /** The disk is lost. Closes all mounts, and leaves only the root. The capacity and the counters stay. */
    public void wipe() {
        closeMounts();
        device.freeAll();
        tree = new FileTree(device, random);
    }

    private void closeMounts() {
        mounts.forEach(SimulatedFileSystem::close);
        mounts.clear();
    }

    /** Sets the size of the disk, which is 1 TB at first. It may be less than what is in use. */
    public void capacity(long bytes) {
        device.capacity(bytes);
    }

    /** The sum of the lengths of all files that have a name or are open. */
    public long usedBytes() {
        return device.usedBytes();
    }

    /**
     * Fails the next force of a file with unsynced writes. As on Linux, their sectors then count as clean: they read as
     * new, later forces succeed, and a power cut brings the old content back. Only another write to a sector saves it.
     */
    public void failNextSync() {
        device.failNextSync();
    }

    /** How many forces of files and directories have succeeded. */
    public long syncs() {
        return device.syncs();
    }

    /** How many times a file has come out of a power cut with other content than it had before. */
    public long tornFiles() {
        return device.tornFiles();
    }

    /** How many writes and creations have failed for lack of space. A short write has not failed. */
    public long refusedWrites() {
        return device.refusedWrites();
    }
}
