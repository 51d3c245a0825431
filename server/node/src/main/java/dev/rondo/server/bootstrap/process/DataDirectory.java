package dev.rondo.server.bootstrap.process;

import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** The data folder of one running node. A lock file keeps other nodes out. */
public final class DataDirectory implements AutoCloseable {
    private static final String LOCK_FILE = "rondo.lock";

    private final Path path;
    private final FileChannel lockFile;

    private DataDirectory(Path path, FileChannel lockFile) {
        this.path = path;
        this.lockFile = lockFile;
    }

    /**
     * Creates the folder if it is missing, and locks it.
     *
     * @throws StartException if the folder can't be written, or if another node uses it
     */
    public static DataDirectory open(Path path) throws StartException {
        try {
            Folders.create(path);
        } catch (IOException e) {
            throw new StartException("the data folder " + path + " can't be made: " + reason(e), e);
        }
        FileChannel channel;
        try {
            // Only the owner may open the file. Anybody else could lock it, and so prevent the node from starting.
            channel = FileChannel.open(
                    path.resolve(LOCK_FILE),
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                    SecretFile.ownerOnly(path));
        } catch (IOException e) {
            throw new StartException("the data folder " + path + " can't be written: " + reason(e), e);
        }
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return new DataDirectory(path, channel);
            }
            channel.close();
        } catch (OverlappingFileLockException e) {
            closeQuietly(channel);
        } catch (IOException e) {
            closeQuietly(channel);
            throw new StartException("the data folder " + path + " can't be locked: " + reason(e), e);
        }
        throw new StartException("the data folder " + path + " is in use by another node");
    }

    /** Whether a node runs on a folder. Writes nothing. */
    public static boolean isInUse(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path.resolve(LOCK_FILE), StandardOpenOption.READ)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (OverlappingFileLockException e) {
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private static void closeQuietly(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            // The caller reports why the start has failed. This error adds nothing.
        }
    }

    private static String reason(IOException e) {
        String type = e.getClass().getSimpleName();
        return type.equals("AccessDeniedException")
                ? "permission denied"
                : type.equals("FileAlreadyExistsException")
                        ? "a file of that name is in the way"
                        : String.valueOf(e.getMessage());
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        lockFile.close(); // releases the lock
    }
}
