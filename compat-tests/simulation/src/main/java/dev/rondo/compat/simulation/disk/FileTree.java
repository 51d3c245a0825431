package dev.rondo.compat.simulation.disk;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The names of one disk. Each operation succeeds or fails as it does with the JDK on Linux. */
final class FileTree {
    private static final String NOT_A_DIRECTORY = "Not a directory";
    private static final String IS_A_DIRECTORY = "Is a directory";
    private static final String INVALID = "Invalid argument";

    /**
     * Where a path leads.
     *
     * @param ancestors the directories from the root down to the entry
     * @param entry null for the root, and for a path that ends in "." or ".."
     * @param inode null if the last name does not exist
     */
    private record Place(
            SimulatedPath path,
            List<Directory> ancestors,
            @Nullable Entry entry,
            @Nullable Inode inode) {
        Inode existing() throws NoSuchFileException {
            if (inode == null) {
                throw new NoSuchFileException(path.toString());
            }
            return inode;
        }

        Entry changeable() throws FileSystemException {
            if (entry == null) {
                throw failure(path, INVALID);
            }
            return entry;
        }
    }

    private final Device device;
    private final SplittableRandom random;
    private final Journal journal = new Journal();
    private final Directory root;

    FileTree(Device device, SplittableRandom random) {
        this.device = device;
        this.random = random;
        this.root = new Directory(device.nextChange());
    }

    private Place locate(SimulatedPath path) throws FileSystemException {
        List<Directory> ancestors = new ArrayList<>();
        Entry entry = null;
        Inode inode = root;
        for (String name : path.names()) {
            if (!(inode instanceof Directory directory)) {
                throw inode == null ? new NoSuchFileException(path.toString()) : failure(path, NOT_A_DIRECTORY);
            }
            entry = null;
            if (name.equals("..")) {
                inode = ancestors.isEmpty() ? root : ancestors.removeLast();
            } else if (!name.equals(".")) {
                ancestors.add(directory);
                entry = new Entry(directory, name);
                inode = entry.inode();
            }
        }
        return new Place(path, ancestors, entry, inode);
    }

    private static FileSystemException failure(SimulatedPath path, String reason) {
        return new FileSystemException(path.toString(), null, reason);
    }

    Inode find(SimulatedPath path) throws FileSystemException {
        return locate(path).existing();
    }

    /** Like {@link #find}, but a path that leads through a file does not exist. */
    Inode stat(SimulatedPath path) throws FileSystemException {
        try {
            return find(path);
        } catch (FileSystemException e) {
            throw NOT_A_DIRECTORY.equals(e.getReason()) ? new NoSuchFileException(path.toString()) : e;
        }
    }

    /** The names in a directory, in another order each time. */
    List<String> list(SimulatedPath path) throws FileSystemException {
        Inode inode;
        try {
            inode = find(path);
        } catch (FileSystemException e) {
            throw NOT_A_DIRECTORY.equals(e.getReason()) ? new NotDirectoryException(path.toString()) : e;
        }
        if (!(inode instanceof Directory directory)) {
            throw new NotDirectoryException(path.toString());
        }
        List<String> names = new ArrayList<>(directory.entries().keySet());
        for (int i = names.size() - 1; i > 0; i--) {
            Collections.swap(names, i, random.nextInt(i + 1));
        }
        return names;
    }

    /** Finds, creates or empties a file, as the mode says. A directory can be opened for reading. */
    Inode open(SimulatedPath path, OpenMode mode) throws FileSystemException {
        Place place = locate(path);
        if (mode.createsNew() || mode.creates() && place.inode() == null) {
            return create(place, new RegularFile(device));
        }
        Inode inode = place.existing();
        if (inode instanceof Directory && mode.writes()) {
            throw failure(path, IS_A_DIRECTORY);
        }
        if (inode instanceof RegularFile file && mode.truncates()) {
            file.truncate(0);
        }
        return inode;
    }

    void createDirectory(SimulatedPath path) throws FileSystemException {
        create(locate(path), new Directory(device.nextChange()));
    }

    private Inode create(Place place, Inode inode) throws FileSystemException {
        if (place.inode() != null) {
            throw new FileAlreadyExistsException(place.path().toString());
        }
        if (device.freeBytes() == 0) {
            device.countRefusedWrite();
            throw failure(place.path(), Device.NO_SPACE);
        }
        change(inode, null, place.changeable(), null);
        return inode;
    }

    void delete(SimulatedPath path) throws FileSystemException {
        Place place = locate(path);
        Inode inode = place.existing();
        if (hasEntries(inode)) {
            throw new DirectoryNotEmptyException(path.toString());
        }
        change(inode, place.changeable(), null, inode);
    }

    /** A move without {@code ATOMIC_MOVE}. The JDK deletes the target first, so a power cut can come in between. */
    void move(SimulatedPath source, SimulatedPath target, boolean replaces) throws FileSystemException {
        Inode inode = stat(source);
        Inode replaced = locate(target).inode();
        if (replaced != null && replaced != inode) {
            if (!replaces) {
                throw new FileAlreadyExistsException(target.toString());
            }
            delete(target);
        }
        rename(source, target);
    }

    /** The system call, which replaces the target in the same step. */
    void rename(SimulatedPath source, SimulatedPath target) throws FileSystemException {
        Place from = locate(source);
        Place to = locate(target);
        Inode inode = from.existing();
        Inode replaced = to.inode();
        if (replaced == inode) {
            return;
        }
        if (inode instanceof Directory directory && to.ancestors().contains(directory)) {
            throw failure(source, INVALID);
        }
        if (replaced != null && (replaced instanceof Directory) != (inode instanceof Directory)) {
            throw failure(target, replaced instanceof Directory ? IS_A_DIRECTORY : NOT_A_DIRECTORY);
        }
        if (hasEntries(replaced)) {
            throw failure(target, "Directory not empty");
        }
        change(inode, from.changeable(), to.changeable(), replaced);
    }

    private static boolean hasEntries(@Nullable Inode inode) {
        return inode instanceof Directory directory && !directory.entries().isEmpty();
    }

    private void change(Inode inode, @Nullable Entry source, @Nullable Entry target, @Nullable Inode removed) {
        journal.add(new Journal.Change(device.nextChange(), inode, source, target, removed));
        if (removed instanceof RegularFile file) {
            file.release();
        }
    }

    /** Makes the content of a file, or the names in a directory, durable up to the given change. */
    void sync(Inode inode, long lastChange) throws IOException {
        if (inode instanceof RegularFile file) {
            file.sync(lastChange);
        } else {
            journal.sync((Directory) inode, lastChange);
        }
        device.countSync();
    }

    /** Keeps what survives a power cut. No file may be open. */
    void recover(PowerCut cut) {
        journal.recover(cut);
        device.freeAll();
        recover(root, cut);
    }

    private static void recover(Directory directory, PowerCut cut) {
        directory.entries().clear();
        directory.entries().putAll(directory.durableEntries());
        for (Inode inode : directory.entries().values()) {
            if (inode instanceof RegularFile file) {
                file.recover(cut);
            } else {
                recover((Directory) inode, cut);
            }
        }
    }
}
