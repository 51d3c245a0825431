package dev.rondo.compat.simulation.disk;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import dev.rondo.compat.simulation.disk.SimulatedDisk.Operation;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns the calls of {@link Files} into operations on the {@link FileTree}. Each mount has a provider of its own. */
final class SimulatedProvider extends FileSystemProvider {
    static final String SCHEME = "simulated";

    private final SimulatedFileSystem mount;

    SimulatedProvider(SimulatedFileSystem mount) {
        this.mount = mount;
    }

    /** Announces an operation on a path. */
    private SimulatedPath begin(Path path) throws IOException {
        SimulatedPath simulated = SimulatedPath.from(path);
        mount.before(Operation.METADATA, simulated, 0);
        return simulated;
    }

    Inode find(Path path) throws IOException {
        return mount.tree().stat(begin(path));
    }

    /** Fails as {@code realpath} does. */
    void resolve(Path path) throws IOException {
        mount.tree().find(begin(path));
    }

    private static void refuse(FileAttribute<?>[] attributes) {
        if (attributes.length > 0) {
            throw new UnsupportedOperationException(
                    "'" + attributes[0].name() + "' not supported as initial attribute");
        }
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        refuse(attributes);
        OpenMode mode = new OpenMode(options);
        SimulatedPath simulated = begin(path);
        Inode inode = mount.tree().open(simulated, mode);
        FileChannel channel = SimulatedChannel.open(mount, simulated, inode, mode);
        if (mode.deletesOnClose() && inode instanceof RegularFile) {
            mount.tree().delete(simulated); // at once, as the JDK does on Linux
        }
        return channel;
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path directory, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        List<Path> accepted = new ArrayList<>();
        for (String name : mount.tree().list(begin(directory))) {
            Path path = directory.resolve(name);
            if (filter.accept(path)) {
                accepted.add(path);
            }
        }
        return new Listing(accepted);
    }

    @Override
    public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        refuse(attributes);
        mount.tree().createDirectory(begin(directory));
    }

    @Override
    public void delete(Path path) throws IOException {
        mount.tree().delete(begin(path));
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        List<CopyOption> chosen = List.of(options);
        if (chosen.contains(ATOMIC_MOVE)) {
            mount.tree().rename(begin(source), SimulatedPath.from(target));
        } else {
            mount.tree().move(begin(source), SimulatedPath.from(target), chosen.contains(REPLACE_EXISTING));
        }
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) {
        throw new UnsupportedOperationException("a simulated disk copies only through channels and streams");
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean isSameFile(Path path, Path other) throws IOException {
        return path.getFileSystem() == other.getFileSystem() && (path.equals(other) || find(path) == find(other));
    }

    @Override
    public boolean isHidden(Path path) {
        Path name = path.getFileName();
        return name != null && name.toString().startsWith(".");
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        find(path);
        return new SimulatedFileStore(mount, path);
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        if (find(path) instanceof RegularFile && List.of(modes).contains(AccessMode.EXECUTE)) {
            throw new AccessDeniedException(path.toString());
        }
    }

    @Override
    public <V extends FileAttributeView> @Nullable V getFileAttributeView(
            Path path, Class<V> type, LinkOption... options) {
        return type == BasicFileAttributeView.class ? type.cast(new BasicView(this, path)) : null;
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        if (type != BasicFileAttributes.class) {
            throw new UnsupportedOperationException(type.getSimpleName() + " not available");
        }
        return type.cast(new BasicView(this, path).readAttributes());
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) throws IOException {
        return new BasicView(this, path).read(attributes);
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) throws IOException {
        new BasicView(this, path).set(attribute, value);
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException("only a simulated disk makes mounts");
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return mount;
    }

    @Override
    public Path getPath(URI uri) {
        return mount.getPath(uri.getPath());
    }
}
