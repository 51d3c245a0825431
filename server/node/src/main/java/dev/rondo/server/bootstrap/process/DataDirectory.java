package dev.rondo.server.bootstrap.process;

import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The data folder of one running node. A lock file keeps other nodes out. */
public final class DataDirectory implements AutoCloseable {
    private static final String LOCK_FILE = "rondo.lock";

    private final Path path;
    private final @Nullable FileChannel lockFile; // null if the folder can't be written

    private DataDirectory(Path path, @Nullable FileChannel lockFile) {
        this.path = path;
        this.lockFile = lockFile;
    }

    /**
     * Creates the configured folder if it is missing, and locks it. As in Redis, a single server that keeps nothing on
     * disk also starts in a folder that it can't write.
     *
     * @throws StartException if the node needs the folder and can't write it, or if another node uses it
     */
    public static DataDirectory open(Config config) throws StartException {
        Path path = config.dir();
        try {
            Folders.create(path);
        } catch (IOException e) {
            throw new StartException("the data folder " + path + " can't be made: " + reason(e) + remedy(config), e);
        }
        try {
            path.getFileSystem().provider().checkAccess(path, AccessMode.WRITE);
            // Only the owner may open the file. Anybody else could lock it, and so prevent the node from starting.
            return lock(
                    path,
                    FileChannel.open(
                            path.resolve(LOCK_FILE),
                            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                            SecretFile.ownerOnly(path)));
        } catch (IOException e) {
            if (config.form() == Form.SINGLE && !config.savesKeys() && !config.keepsAof()) {
                return new DataDirectory(path, null);
            }
            throw new StartException("the data folder " + path + " can't be written: " + reason(e) + remedy(config), e);
        }
    }

    private static String remedy(Config config) {
        return "; name another one with --dir, or run a single server without a disk: "
                + (config.form() == Form.SINGLE ? "" : "--cluster-enabled no ")
                + "--save \"\""
                + (config.get(Config.APPEND_ONLY) ? " --appendonly no" : "")
                + (config.get(Config.JOIN).isEmpty() ? "" : ", without --join");
    }

    private static DataDirectory lock(Path path, FileChannel channel) throws StartException {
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
        return switch (e) {
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException _ -> "a file of that name is in the way";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            default -> String.valueOf(e.getMessage());
        };
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        if (lockFile != null) {
            lockFile.close(); // releases the lock
        }
    }
}
