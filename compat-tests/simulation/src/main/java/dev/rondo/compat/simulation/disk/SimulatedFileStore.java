package dev.rondo.compat.simulation.disk;

import dev.rondo.compat.simulation.disk.SimulatedDisk.Operation;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import org.jspecify.annotations.Nullable;

/** The space of a disk. Each call asks the disk again, so a store that is kept stays current. */
final class SimulatedFileStore extends FileStore {
    private final SimulatedFileSystem mount;
    private final Path path;

    SimulatedFileStore(SimulatedFileSystem mount, Path path) {
        this.mount = mount;
        this.path = path;
    }

    @Override
    public long getTotalSpace() throws IOException {
        mount.before(Operation.METADATA, path, 0);
        return mount.device().capacityBytes();
    }

    @Override
    public long getUsableSpace() throws IOException {
        mount.before(Operation.METADATA, path, 0);
        return mount.device().freeBytes();
    }

    @Override
    public long getUnallocatedSpace() throws IOException {
        return getUsableSpace();
    }

    @Override
    public long getBlockSize() {
        return Device.SECTOR_BYTES;
    }

    @Override
    public String name() {
        return SimulatedProvider.SCHEME;
    }

    @Override
    public String type() {
        return SimulatedProvider.SCHEME;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
        return type == BasicFileAttributeView.class;
    }

    @Override
    public boolean supportsFileAttributeView(String name) {
        return name.equals(BasicView.NAME);
    }

    @Override
    public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
        return null;
    }

    @Override
    public Object getAttribute(String attribute) {
        throw new UnsupportedOperationException("'" + attribute + "' not recognized");
    }

    @Override
    public String toString() {
        return name();
    }
}
