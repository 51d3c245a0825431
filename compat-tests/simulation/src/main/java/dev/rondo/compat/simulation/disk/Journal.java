package dev.rondo.compat.simulation.disk;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The changes to names that are not yet durable, oldest first. Each change is atomic. A sync makes the changes in one
 * directory durable. It takes others along only where a file could otherwise lose both its old and its new name:
 *
 * <ul>
 *   <li>A rename between directories takes all older changes along.
 *   <li>The removal of a directory takes the older changes in that directory along.
 * </ul>
 */
final class Journal {
    /**
     * A creation has only a target, a deletion has only a source, and a rename has both.
     *
     * @param removed the inode that loses its name
     */
    record Change(
            long number,
            Inode inode,
            @Nullable Entry source,
            @Nullable Entry target,
            @Nullable Inode removed) {
        private boolean isIn(List<Directory> directories) {
            return source != null && directories.contains(source.directory())
                    || target != null && directories.contains(target.directory());
        }

        private boolean isBetweenDirectories() {
            return source != null && target != null && source.directory() != target.directory();
        }

        private void apply(Function<Directory, Map<String, Inode>> entries) {
            if (source != null) {
                entries.apply(source.directory()).remove(source.name());
            }
            if (target != null) {
                entries.apply(target.directory()).put(target.name(), inode);
            }
        }
    }

    private final Deque<Change> unsynced = new ArrayDeque<>();

    /** Shows a change to processes, and keeps it for a sync. */
    void add(Change change) {
        change.apply(directory -> {
            directory.modifiedAt(change.number());
            return directory.entries();
        });
        unsynced.add(change);
    }

    /** Makes the changes in a directory durable up to the given number. */
    void sync(Directory directory, long lastChange) {
        List<Directory> directories = new ArrayList<>(List.of(directory));
        Deque<Change> covered = new ArrayDeque<>();
        boolean takesAll = false;
        for (Iterator<Change> changes = unsynced.descendingIterator(); changes.hasNext(); ) {
            Change change = changes.next();
            if (change.number() <= lastChange && (takesAll || change.isIn(directories))) {
                changes.remove();
                covered.addFirst(change);
                takesAll |= change.isBetweenDirectories();
                if (change.removed() instanceof Directory removed) {
                    directories.add(removed);
                }
            }
        }
        covered.forEach(change -> change.apply(Directory::durableEntries));
    }

    /** Makes a prefix of the changes durable, and forgets the rest. */
    void recover(PowerCut cut) {
        for (int left = cut.survivingNames(unsynced.size()); left > 0; left--) {
            unsynced.remove().apply(Directory::durableEntries);
        }
        unsynced.clear();
    }
}
