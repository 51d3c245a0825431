package dev.rondo.server.persistence.aof.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** A file in memory whose disk has the faults that a test wants. Thread-safe. */
final class FaultyFile implements AofFile {
    private static final int SECTOR_BYTES = 512;

    private byte[] bytes = new byte[0];
    private byte[] onDisk = bytes;
    private long capacity = Long.MAX_VALUE;
    private int maxWriteBytes = Integer.MAX_VALUE;
    private boolean failsToForce;
    private boolean failsToTruncate;
    private boolean isStuck;
    private boolean isForceStuck;
    private boolean isClosed;
    private int forces;
    private int failedWrites;

    synchronized void capacity(long newCapacity) {
        capacity = newCapacity;
    }

    synchronized void maxWriteBytes(int newMaximum) {
        maxWriteBytes = newMaximum;
    }

    synchronized void failToForce(boolean yes) {
        failsToForce = yes;
    }

    synchronized void failToTruncate(boolean yes) {
        failsToTruncate = yes;
    }

    /** Makes writes wait until it is called with false. */
    synchronized void stick(boolean yes) {
        isStuck = yes;
        notifyAll();
    }

    /** Makes {@link #force} wait until it is called with false. */
    synchronized void stickForce(boolean yes) {
        isForceStuck = yes;
        notifyAll();
    }

    synchronized int forces() {
        return forces;
    }

    synchronized int failedWrites() {
        return failedWrites;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    synchronized byte[] bytes() {
        return bytes.clone();
    }

    synchronized byte[] onDisk() {
        return onDisk.clone();
    }

    /** What a power failure leaves: some of the bytes that were not forced, with zeros where a sector is missing. */
    synchronized byte[] afterPowerFailure(Random random) {
        byte[] left = Arrays.copyOf(bytes, onDisk.length + random.nextInt(bytes.length - onDisk.length + 1));
        for (int at = onDisk.length; at < left.length; at = (at / SECTOR_BYTES + 1) * SECTOR_BYTES) {
            if (random.nextInt(4) == 0) {
                Arrays.fill(left, at, Math.min(left.length, (at / SECTOR_BYTES + 1) * SECTOR_BYTES), (byte) 0);
            }
        }
        return left;
    }

    void save(Path path) throws IOException {
        Files.write(path, bytes());
    }

    @Override
    public synchronized long size() {
        return bytes.length;
    }

    @Override
    public synchronized int write(ByteBuffer source) throws IOException {
        awaitEnd(() -> isStuck);
        int count = (int) Math.min(Math.min(source.remaining(), maxWriteBytes), capacity - bytes.length);
        if (count <= 0) {
            failedWrites++;
            throw new IOException("No space left on device");
        }
        int end = bytes.length;
        bytes = Arrays.copyOf(bytes, end + count);
        source.get(bytes, end, count);
        return count;
    }

    @Override
    public synchronized void force() throws IOException {
        forces++;
        byte[] written = bytes;
        awaitEnd(() -> isForceStuck);
        if (failsToForce) {
            throw new IOException("Input/output error");
        }
        onDisk = written;
    }

    private synchronized void awaitEnd(BooleanSupplier fault) throws IOException {
        try {
            while (fault.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @Override
    public synchronized void truncate(long size) throws IOException {
        if (failsToTruncate) {
            throw new IOException("Input/output error");
        }
        bytes = Arrays.copyOf(bytes, (int) size);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
