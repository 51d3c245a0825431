package dev.rondo.compat.simulation.disk;

import org.jspecify.annotations.Nullable;

/** A name in a directory. It need not exist. */
record Entry(Directory directory, String name) {
    @Nullable Inode inode() {
        return directory.entries().get(name);
    }
}
