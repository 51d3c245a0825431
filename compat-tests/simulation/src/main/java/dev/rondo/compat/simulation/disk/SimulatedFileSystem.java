package dev.rondo.compat.simulation.disk;

import dev.rondo.compat.simulation.disk.SimulatedDisk.Listener;
import dev.rondo.compat.simulation.disk.SimulatedDisk.Mount;
import dev.rondo.compat.simulation.disk.SimulatedDisk.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The disk as one process sees it. Each operation passes {@link #before} first, so none happens after the close. */
final class SimulatedFileSystem extends FileSystem implements Mount {
    private final FileTree tree;
    private final Device device;
    private final Listener listener;
    private final SimulatedProvider provider = new SimulatedProvider(this);
    private final List<SimulatedChannel> channels = new ArrayList<>();
    private boolean isOpen = true;

    SimulatedFileSystem(FileTree tree, Device device, Listener listener) {
        this.tree = tree;
        this.device = device;
        this.listener = listener;
    }

    FileTree tree() {
        return tree;
    }

    Device device() {
        return device;
    }

    /** Tells the listener. Other tasks may run in there, so the caller must read the state of the disk afterwards. */
    void before(Operation operation, Path path, long bytes) throws IOException {
        checkOpen();
        listener.before(operation, path.toAbsolutePath(), bytes);
        checkOpen();
    }

    private void checkOpen() throws IOException {
        if (!isOpen) {
            throw new IOException("the process has died");
        }
    }

    void opened(SimulatedChannel channel) {
        channels.add(channel);
    }

    void closed(SimulatedChannel channel) {
        channels.remove(channel);
    }

    @Override
    public FileSystem files() {
        return this;
    }

    @Override
    public void close() {
        isOpen = false;
        for (SimulatedChannel channel : List.copyOf(channels)) {
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public SimulatedProvider provider() {
        return provider;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return "/";
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return List.of(getPath("/"));
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return List.of(new SimulatedFileStore(this, getPath("/")));
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return Set.of(BasicView.NAME);
    }

    @Override
    public Path getPath(String first, String... more) {
        StringBuilder text = new StringBuilder(first);
        for (String each : more) {
            text.append(text.isEmpty() ? "" : "/").append(each);
        }
        return SimulatedPath.parse(this, text.toString());
    }

    @Override
    public PathMatcher getPathMatcher(String syntaxAndPattern) {
        PathMatcher matcher = FileSystems.getDefault().getPathMatcher(syntaxAndPattern);
        return path -> matcher.matches(Path.of(path.toString()));
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        throw new UnsupportedOperationException("a simulated disk has no users");
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException("a simulated disk can't be watched");
    }
}
