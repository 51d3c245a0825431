package dev.rondo.server.acl;

import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/**
 * Reads and writes files that may contain passwords. Only its owner can access a new file. A replaced file keeps its
 * permissions, and also its owner and group if this process may set them. The content is never in a file that more
 * people can read. The methods wait for the disk.
 */
public final class SecretFile {
    private static final Set<PosixFilePermission> OF_THE_OWNER = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> OF_THE_GROUP = PosixFilePermissions.fromString("---rwx---");
    private static final int MAX_BYTES = 64 << 10;

    private SecretFile() {}

    /** Attributes for a new file that only its owner can ever open. Empty if the file system has no permissions. */
    public static FileAttribute<?>[] ownerOnly(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(OF_THE_OWNER)}
                : new FileAttribute<?>[0];
    }

    /**
     * Replaces the file as a whole once the new one is on disk. Returns when a power failure can't bring the old one
     * back.
     *
     * @throws IOException if writing fails; the old file is then unchanged, unless only the last sync has failed
     */
    public static void replace(Path path, byte[] content) throws IOException {
        Path folder = path.toAbsolutePath().getParent();
        Path fresh = Files.createTempFile(folder, path.getFileName() + ".", ".new", ownerOnly(path));
        try {
            try (FileChannel file = FileChannel.open(fresh, StandardOpenOption.WRITE)) {
                ByteBuffer bytes = ByteBuffer.wrap(content);
                while (bytes.hasRemaining()) {
                    file.write(bytes);
                }
                if (Files.exists(path)) {
                    takeAccess(path, fresh);
                }
                file.force(true);
            }
            Files.move(fresh, path, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            Folders.forceParentOf(path);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    /** Gives a new file the owner, group and permissions of the old one. */
    private static void takeAccess(Path old, Path fresh) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(fresh, PosixFileAttributeView.class);
        if (view == null) {
            return;
        }
        PosixFileAttributes wanted = Files.readAttributes(old, PosixFileAttributes.class);
        Set<PosixFilePermission> permissions = EnumSet.copyOf(OF_THE_OWNER);
        permissions.addAll(wanted.permissions());
        if (!takeGroup(view, wanted)) {
            permissions.removeAll(OF_THE_GROUP); // they were meant for another group
        }
        view.setPermissions(permissions);
        takeOwner(view, wanted);
    }

    private static boolean takeGroup(PosixFileAttributeView view, PosixFileAttributes wanted) throws IOException {
        if (!view.readAttributes().group().equals(wanted.group())) {
            try {
                view.setGroup(wanted.group());
            } catch (IOException e) {
                return false; // only members of the group may do this
            }
        }
        return true;
    }

    private static void takeOwner(PosixFileAttributeView view, PosixFileAttributes wanted) throws IOException {
        if (!view.readAttributes().owner().equals(wanted.owner())) {
            try {
                view.setOwner(wanted.owner());
            } catch (IOException e) {
                // Only root may change the owner. The user of this process owns the file from now on.
            }
        }
    }

    /** Reads a file or pipe that contains one secret and nothing else. */
    public static byte[] read(Path path) throws IOException {
        try (InputStream file = Files.newInputStream(path)) {
            byte[] content = file.readNBytes(MAX_BYTES + 1);
            if (content.length > MAX_BYTES) {
                throw new IOException("it is larger than " + MAX_BYTES + " bytes");
            }
            return content;
        }
    }
}
