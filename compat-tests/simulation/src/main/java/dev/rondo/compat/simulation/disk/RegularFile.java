package dev.rondo.compat.simulation.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of a file, twice: as processes read it, and as it is durable. A list of changes leads from the durable
 * content to the cached one, so a sync costs only what has changed. The file takes space while it has a name or is
 * open.
 */
final class RegularFile extends Inode {
    private final Device device;
    private final Pages cached = new Pages();
    private final Pages durable = new Pages();
    private final List<ContentChange> unsynced = new ArrayList<>();
    private long unsyncedBytes;
    private boolean hasFailedSync;

    /** The name, and each open channel. */
    private int references = 1;

    RegularFile(Device device) {
        super(device.nextChange());
        this.device = device;
    }

    @Override
    long length() {
        return cached.length();
    }

    long unsyncedBytes() {
        return unsyncedBytes;
    }

    void retain() {
        references++;
    }

    /** The content stays after the last release, because a power cut may bring the name back. */
    void release() {
        if (--references == 0) {
            device.free(length());
        }
    }

    /** Returns the number of bytes read, or -1 at the end of the file. */
    int read(long position, ByteBuffer into) {
        if (!into.hasRemaining()) {
            return 0;
        }
        if (position >= length()) {
            return -1;
        }
        int count = (int) Math.min(into.remaining(), length() - position);
        cached.read(position, into, count);
        return count;
    }

    /** Writes what fits on the disk, and returns its size. Throws if nothing fits. */
    int write(long position, ByteBuffer bytes) throws IOException {
        if (!bytes.hasRemaining()) {
            return 0;
        }
        long roomBytes = length() + device.freeBytes() - position;
        if (roomBytes <= 0) {
            device.countRefusedWrite();
            throw new IOException(Device.NO_SPACE);
        }
        int count = (int) Math.min(bytes.remaining(), roomBytes);
        device.allocate(Math.max(0, position + count - length()));
        writeSectors(position, bytes, count);
        return count;
    }

    private void writeSectors(long position, ByteBuffer bytes, int count) {
        long end = position + count;
        int before = (int) (position % Device.SECTOR_BYTES);
        int after = (int) Math.min(Math.floorMod(-end, Device.SECTOR_BYTES), Math.max(0, length() - end));
        long start = position - before;
        int total = before + count + after;
        byte[] sectors = null;
        if (total == count && Pages.isZero(bytes, count)) {
            bytes.position(bytes.position() + count);
        } else {
            sectors = new byte[total];
            cached.read(start, ByteBuffer.wrap(sectors), before);
            bytes.get(sectors, before, count);
            cached.read(end, ByteBuffer.wrap(sectors, before + count, after), after);
        }
        cached.write(start, sectors, 0, total);
        add(new ContentChange.Write(device.nextChange(), start, total, sectors));
        unsyncedBytes += total;
    }

    /** Cuts the file if it is longer. */
    void truncate(long newLength) {
        if (newLength < length()) {
            device.free(length() - newLength);
            cached.resize(newLength);
            add(new ContentChange.Truncation(device.nextChange(), newLength));
        }
    }

    private void add(ContentChange change) {
        unsynced.add(change);
        modifiedAt(change.number());
    }

    /** Makes the changes durable up to the given number. */
    void sync(long lastChange) throws IOException {
        int count = 0;
        long bytes = 0;
        for (; count < unsynced.size() && unsynced.get(count).number() <= lastChange; count++) {
            bytes += unsynced.get(count) instanceof ContentChange.Write write ? write.count() : 0;
        }
        List<ContentChange> covered = unsynced.subList(0, count);
        unsyncedBytes -= bytes;
        if (bytes > 0 && device.takeSyncFault()) {
            // Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020: Linux marks the pages clean.
            covered.replaceAll(each ->
                    each instanceof ContentChange.Write ? new ContentChange.Growth(each.number(), each.end()) : each);
            hasFailedSync = true;
            throw new IOException("Input/output error");
        }
        covered.forEach(each -> each.apply(durable));
        covered.clear();
    }

    /** Keeps what survives a power cut. The file has a name afterwards, and is not open. */
    void recover(PowerCut cut) {
        if (!unsynced.isEmpty() || hasFailedSync) {
            cut.tear(durable, unsynced);
            if (cached.copyFrom(durable)) {
                device.countTornFile();
                modifiedAt(device.nextChange());
            }
        }
        unsynced.clear();
        unsyncedBytes = 0;
        hasFailedSync = false;
        references = 1;
        device.allocate(length());
    }
}
