package dev.rondo.runtime;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The only way to sync a folder. */
public final class FolderSync {
    private FolderSync() {}

    /**
     * Waits until the names of the files in a folder are on disk, so that they survive a power failure. Does nothing on
     * Windows, where Java can't open a folder.
     */
    public static void force(Path folder) throws IOException {
        boolean isWindows = folder.getFileSystem().getSeparator().equals("\\");
        if (!isWindows) {
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }
}
