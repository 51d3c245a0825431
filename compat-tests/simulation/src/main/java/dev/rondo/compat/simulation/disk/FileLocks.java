package dev.rondo.compat.simulation.disk;

import dev.rondo.compat.simulation.disk.SimulatedDisk.Mount;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The locks on one file. Locks of different mounts overlap only if both are shared. Those of one mount never do. */
final class FileLocks {
    private final List<Lock> held = new ArrayList<>();

    /** Returns null if another mount is in the way. */
    @SuppressWarnings("ReferenceEquality")
    @Nullable FileLock tryLock(Mount mount, FileChannel channel, long position, long size, boolean shared) {
        Lock wanted = new Lock(mount, channel, position, size, shared);
        List<Lock> overlapping =
                held.stream().filter(each -> each.overlaps(position, size)).toList();
        if (overlapping.stream().anyMatch(each -> each.mount == mount)) {
            throw new OverlappingFileLockException();
        }
        if (overlapping.stream().anyMatch(each -> !shared || !each.isShared())) {
            return null;
        }
        held.add(wanted);
        return wanted;
    }

    @SuppressWarnings("ReferenceEquality")
    void releaseAll(FileChannel channel) {
        held.removeIf(each -> each.channel() == channel);
    }

    private final class Lock extends FileLock {
        private final Mount mount;

        Lock(Mount mount, FileChannel channel, long position, long size, boolean shared) {
            super(channel, position, size, shared);
            this.mount = mount;
        }

        @Override
        public boolean isValid() {
            return held.contains(this);
        }

        @Override
        public void release() throws IOException {
            if (!channel().isOpen()) {
                throw new ClosedChannelException();
            }
            held.remove(this);
        }
    }
}
