package dev.rondo.raft.wal;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A folder in memory that forgets in a power failure what was not forced to disk, and fails when a test wants it. */
final class SimulatedFolder implements WalFolder {
    /** So small that even a small write can survive in parts. */
    private static final int SECTOR_BYTES = 16;

    private static final int NEVER = Integer.MAX_VALUE;

    private final Map<String, Content> files = new TreeMap<>();
    private final Map<String, Content> filesOnDisk = new TreeMap<>();
    private long capacity = Long.MAX_VALUE;
    private int stepsToFailure = NEVER;
    private int forces;

    /** A file, as programs see it and as it is on disk. */
    private final class Content implements WalFile {
        private byte[] bytes = new byte[0];
        private byte[] onDisk = bytes;

        @Override
        public long size() {
            return bytes.length;
        }

        @Override
        public void read(long offset, byte[] into, int from, int to) {
            System.arraycopy(bytes, (int) offset, into, from, to - from);
        }

        @Override
        public void write(long offset, byte[] source, int from, int to) throws IOException {
            int at = (int) offset;
            boolean isFailing = stepsToFailure == 1;
            int count = isFailing ? (to - from) / 2 : to - from;
            if (sizeBytes() + at + count - bytes.length > capacity) {
                throw new IOException("No space left on device");
            }
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length, at + count));
            System.arraycopy(source, from, bytes, at, count);
            countStep();
        }

        @Override
        public void force() throws IOException {
            countStep();
            forces++;
            onDisk = bytes;
            bytes = bytes.clone();
        }

        @Override
        public void close() {}

        /** Of the sectors that were not forced, some are on disk. */
        private void loseUnforced(Random random) {
            int minSize = Math.min(onDisk.length, bytes.length);
            byte[] left = Arrays.copyOf(onDisk, minSize + random.nextInt(bytes.length - minSize + 1));
            for (int from = 0; from < left.length; from += SECTOR_BYTES) {
                if (random.nextInt(4) > 0) {
                    int count = Math.min(SECTOR_BYTES, left.length - from);
                    System.arraycopy(bytes, from, left, from, count);
                }
            }
            bytes = left;
            onDisk = left.clone();
        }
    }

    private void countStep() throws IOException {
        if (stepsToFailure != NEVER && --stepsToFailure <= 0) {
            stepsToFailure = 0;
            throw new IOException("Input/output error");
        }
    }

    // ---- faults ----

    /** Makes a later step fail, 1 = the next one, and all steps after it. */
    void failAfter(int steps) {
        stepsToFailure = steps;
    }

    boolean hasFailed() {
        return stepsToFailure == 0;
    }

    void heal() {
        stepsToFailure = NEVER;
    }

    void capacity(long bytes) {
        capacity = bytes;
    }

    /** Loses some of what was not forced to disk. */
    void failPower(Random random) {
        Set<String> names = new TreeSet<>(files.keySet());
        names.addAll(filesOnDisk.keySet());
        for (String name : names) {
            Map<String, Content> survivor = random.nextBoolean() ? files : filesOnDisk;
            Content content = survivor.get(name);
            if (content == null) {
                files.remove(name);
            } else {
                files.put(name, content);
            }
        }
        files.values().forEach(each -> each.loseUnforced(random));
        filesOnDisk.clear();
        filesOnDisk.putAll(files);
    }

    SimulatedFolder copy() {
        SimulatedFolder copy = new SimulatedFolder();
        files.forEach((name, each) -> {
            Content content = copy.new Content();
            content.bytes = each.bytes.clone();
            copy.files.put(name, content);
        });
        return copy;
    }

    void flip(String name, long bit) {
        content(name).bytes[(int) (bit / Byte.SIZE)] ^= (byte) (1 << (bit % Byte.SIZE));
    }

    void cut(String name, int sizeBytes) {
        content(name).bytes = Arrays.copyOf(content(name).bytes, sizeBytes);
    }

    /** Adds what a file of the same name has after the end of this one, as if its blocks were used again. */
    void leaveRemains(String name, SimulatedFolder other) {
        byte[] remains = other.content(name).bytes.clone();
        System.arraycopy(content(name).bytes, 0, remains, 0, content(name).bytes.length);
        content(name).bytes = remains;
    }

    // ---- stats ----

    int forces() {
        return forces;
    }

    long sizeBytes() {
        return files.values().stream().mapToLong(Content::size).sum();
    }

    long sizeBytes(String name) {
        return content(name).size();
    }

    private Content content(String name) {
        Content content = files.get(name);
        if (content == null) {
            throw new AssertionError("no file " + name);
        }
        return content;
    }

    // ---- the folder ----

    @Override
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    @Override
    public WalFile create(String name) throws IOException {
        countStep();
        Content content = new Content();
        if (files.putIfAbsent(name, content) != null) {
            throw new IOException("File exists");
        }
        return content;
    }

    @Override
    public WalFile open(String name) {
        return content(name);
    }

    @Override
    public void delete(String name) throws IOException {
        countStep();
        files.remove(name);
    }

    @Override
    public void force() throws IOException {
        countStep();
        filesOnDisk.clear();
        filesOnDisk.putAll(files);
    }

    @Override
    public String toString() {
        return "simulated";
    }
}
