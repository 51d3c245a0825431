package dev.rondo.compat.simulation.disk;

import java.nio.file.DirectoryStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;

/** The entries that a directory had when it was opened. Like a real stream, it gives only one iterator. */
final class Listing implements DirectoryStream<Path> {
    private final List<Path> paths;
    private boolean isUsedUp;

    Listing(List<Path> paths) {
        this.paths = List.copyOf(paths);
    }

    @Override
    public Iterator<Path> iterator() {
        if (isUsedUp) {
            throw new IllegalStateException("the stream is closed, or has given its iterator");
        }
        isUsedUp = true;
        return paths.iterator();
    }

    @Override
    public void close() {
        isUsedUp = true;
    }
}
