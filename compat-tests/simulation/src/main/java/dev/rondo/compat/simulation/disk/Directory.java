package dev.rondo.compat.simulation.disk;

import java.util.Map;
import java.util.TreeMap;

/** Names and what they stand for, twice: as processes see them, and as the {@link Journal} has made them durable. */
final class Directory extends Inode {
    private static final int LENGTH_BYTES = 4096;

    private final Map<String, Inode> entries = new TreeMap<>();
    private final Map<String, Inode> durableEntries = new TreeMap<>();

    Directory(long number) {
        super(number);
    }

    Map<String, Inode> entries() {
        return entries;
    }

    Map<String, Inode> durableEntries() {
        return durableEntries;
    }

    @Override
    long length() {
        return LENGTH_BYTES;
    }
}
