package dev.rondo.compat.simulation.disk;

/** A file or a directory, apart from its name. */
abstract sealed class Inode permits RegularFile, Directory {
    private final long number;
    private final FileLocks locks = new FileLocks();
    private long modifiedMs;

    /** The number is that of the change that creates the inode. */
    Inode(long number) {
        this.number = number;
        this.modifiedMs = number;
    }

    abstract long length();

    final long number() {
        return number;
    }

    final FileLocks locks() {
        return locks;
    }

    final long modifiedMs() {
        return modifiedMs;
    }

    final void modifiedAt(long timeMs) {
        modifiedMs = timeMs;
    }
}
