package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Output;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.wal.SegmentHeader.Identity;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One log for all Raft groups of a node. It also keeps the node's identity, so a node with an empty disk is a new
 * member.
 *
 * <p>The WAL consists of segments. Each begins with the states of all groups, so older segments are needed only for
 * their entries. The oldest segment is deleted when no group needs an entry in it. While the WAL is much larger than
 * the needed entries, each write also copies some of them from the oldest segment to the end.
 *
 * <p>One thread at a time may call the methods, and no other process may use the folder. After a failed write, each
 * later one fails with the same message. An interrupt of the writing thread is such a failure.
 */
public final class WriteAheadLog implements GroupStore {
    private static final int SEGMENT_BYTES = 64 << 20;
    /** A frame is read and checked as a whole. It ends after the record with which it has this part of a segment. */
    private static final int FRAMES_PER_SEGMENT = 64;
    /** The file of a segment grows in this number of steps. */
    private static final int STEPS_PER_SEGMENT = 64;
    /** How many times larger than the needed entries the WAL may be before entries are copied. */
    private static final int MAX_GARBAGE_FACTOR = 4;
    /** How many old bytes a write examines for each new one. With 2, old segments go faster than new ones come. */
    private static final int EXAMINED_FACTOR = 2;

    private final NodeRuntime runtime;
    private final WalFolder folder;
    private final int segmentBytes;
    private final RandomGenerator random;
    private final WalIndex index;
    private final SegmentDeleter deleter;
    private final LongAdder fsyncs = new LongAdder();
    private final LongAdder fsyncNs = new LongAdder();
    private SegmentWriter writer;
    /** The oldest segment, while entries are copied from it. */
    private @Nullable SegmentReader oldest;

    private @Nullable Map<Integer, StoredState> stored;
    private @Nullable IOException failure;
    private final Map<Integer, Size> sizes = new ConcurrentHashMap<>();

    private WriteAheadLog(
            NodeRuntime runtime,
            WalFolder folder,
            int segmentBytes,
            RandomGenerator random,
            Executor deletions,
            WalRecovery found,
            SegmentHeader header)
            throws IOException {
        this.runtime = runtime;
        this.folder = folder;
        this.segmentBytes = segmentBytes;
        this.random = random;
        this.index = found.index();
        this.deleter = new SegmentDeleter(folder, deletions);
        this.stored = found.groups(false);
        index.groups().keySet().forEach(this::publishSize);
        this.writer = SegmentWriter.create(folder, header, segmentBytes / STEPS_PER_SEGMENT);
    }

    /**
     * Opens the WAL in a folder, and creates both if they are missing.
     *
     * @param folder only for this WAL. Its parent must exist
     * @param cluster the cluster's id, at most 256 bytes in UTF-8
     * @param node see {@link MemberId}
     * @throws CorruptWalException if the WAL lacks data that was on disk once. The node must not use its old identity
     * @throws IOException if the WAL belongs to another cluster or node, has another version, or can't be used
     */
    public static WriteAheadLog open(NodeRuntime runtime, Path folder, String cluster, long node) throws IOException {
        return open(runtime, folder, cluster, node, WriteRetry.NEVER);
    }

    /** The same, with a rule for writes that find no room. */
    public static WriteAheadLog open(NodeRuntime runtime, Path folder, String cluster, long node, WriteRetry retry)
            throws IOException {
        WalFolder files = new RetryingFolder(DiskFolder.open(folder), retry);
        return open(runtime, files, cluster, node, segmentBytes(runtime), runtime.secureRandom(), deletions(runtime));
    }

    /**
     * Creates a WAL for a member that exists. The caller must fill it with all that the member has stored, and then
     * replace the member's WAL by it.
     */
    public static WriteAheadLog create(NodeRuntime runtime, Path folder, String cluster, MemberId member)
            throws IOException {
        WalFolder files = DiskFolder.open(folder);
        RandomGenerator random = runtime.secureRandom();
        SegmentHeader first = new SegmentHeader(new Identity(cluster, member), 0, random.nextLong());
        WalRecovery empty = WalRecovery.read(files);
        if (empty.newest() != null) {
            throw new IOException(folder + " has a Raft log already");
        }
        return new WriteAheadLog(runtime, files, segmentBytes(runtime), random, deletions(runtime), empty, first)
                .begin(null);
    }

    private static int segmentBytes(NodeRuntime runtime) {
        return runtime.limit("wal-segment-bytes", SEGMENT_BYTES, 4096);
    }

    private static Executor deletions(NodeRuntime runtime) {
        return task -> runtime.spawn("raft-log-delete", task);
    }

    static WriteAheadLog open(
            NodeRuntime runtime,
            WalFolder folder,
            String cluster,
            long node,
            int segmentBytes,
            RandomGenerator random,
            Executor deletions)
            throws IOException {
        WalRecovery found = WalRecovery.read(folder);
        SegmentHeader newest = found.newest();
        Identity identity =
                newest == null ? new Identity(cluster, new MemberId(node, random.nextLong())) : newest.identity();
        if (!identity.cluster().equals(cluster) || identity.member().node() != node) {
            throw new IOException("The Raft log in " + folder + " belongs to node "
                    + identity.member().node() + " of cluster " + identity.cluster() + ", not to node " + node
                    + " of cluster " + cluster);
        }
        SegmentHeader next = new SegmentHeader(identity, found.end(), random.nextLong());
        return new WriteAheadLog(runtime, folder, segmentBytes, random, deletions, found, next).begin(newest);
    }

    private WriteAheadLog begin(@Nullable SegmentHeader previous) throws IOException {
        try {
            beginSegment(previous);
            sync();
            return this;
        } catch (IOException | RuntimeException e) {
            runtime.join(deleter.stop());
            writer.close();
            throw e;
        }
    }

    /** The identity of this node, which is on disk. */
    public MemberId self() {
        return writer.header().identity().member();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Only the first call is possible, because the WAL does not keep the entries in memory.
     */
    @Override
    public Map<Integer, StoredState> groups() {
        Map<Integer, StoredState> taken = stored;
        if (taken == null) {
            throw new IllegalStateException("the stored groups were taken before");
        }
        stored = null;
        return taken;
    }

    /** Whether the WAL has no groups. */
    public boolean isEmpty() {
        return index.groups().isEmpty();
    }

    @Override
    public List<Entry> read(int group, long firstIndex, long maxBytes) throws IOException {
        checkUsable();
        GroupIndex places = index.groups().get(group);
        return places == null ? List.of() : new EntryReader(folder, index, places, firstIndex, maxBytes).read();
    }

    @Override
    public Map<Integer, Size> sizes() {
        return Collections.unmodifiableMap(sizes);
    }

    private void publishSize(int group) {
        GroupIndex places = index.groups().get(group);
        sizes.compute(group, (same, old) -> places == null ? null : new Size(places.entries(), places.bytes()));
    }

    /** The groups whose checkpoints would free all segments but the newest; none while segments are deleted. */
    public List<Integer> groupsInOldSegments() {
        long newest = writer.header().start();
        return index.segments().size() == 1 || deleter.isBusy()
                ? List.of()
                : index.groups().entrySet().stream()
                        .filter(each -> each.getValue().hasEntryBefore(newest))
                        .map(Map.Entry::getKey)
                        .toList();
    }

    private void checkUsable() throws IOException {
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    // ---- writing ----

    @Override
    public void write(List<Change> records) throws IOException {
        checkUsable();
        try {
            long before = writer.end();
            if (writer.size() >= segmentBytes) {
                continueInNewSegment();
            }
            for (Change each : records) {
                append(each);
                publishSize(each.group());
            }
            copyFromOldest(EXAMINED_FACTOR * (writer.end() - before));
            sync();
        } catch (IOException | RuntimeException | Error e) {
            failure = new IOException("The Raft log in " + folder + " has failed, so this node must stop: " + e, e);
            throw failure;
        }
    }

    private void append(Change record) throws IOException {
        int group = record.group();
        GroupState state = index.state(group);
        switch (record) {
            case Step step -> append(group, state, step.output());
            case Checkpoint checkpoint -> {
                if (checkpoint.snapshot().index() > state.snapshot().index()) {
                    append(group, state.with(checkpoint.snapshot()));
                }
            }
            case Forget _ -> {
                if (index.groups().containsKey(group)) {
                    WalRecords.writeForget(writer.beginRecord(), group);
                    endRecord();
                }
            }
        }
    }

    private void append(int group, GroupState state, Output output) throws IOException {
        GroupState changed = output.hardState() == null ? state : state.with(output.hardState());
        if (output.restore() != null) {
            changed = changed.restoredTo(output.restore());
        }
        if (!changed.equals(state)) {
            append(group, changed);
        }
        for (Entry entry : output.entries()) {
            if (entry.index() > changed.snapshot().index()) { // the checkpoint has the others
                WalRecords.writeEntry(writer.beginRecord(), group, entry);
                endRecord();
            }
        }
    }

    private void append(int group, GroupState state) throws IOException {
        WalRecords.writeState(writer.beginRecord(), group, state);
        endRecord();
    }

    private void endRecord() throws IOException {
        ByteReader record = writer.endRecord();
        index.apply(writer.recordPosition(), record);
        if (writer.frameSize() >= segmentBytes / FRAMES_PER_SEGMENT) {
            writer.endFrame();
        }
    }

    /** The time that the disk has taken to confirm writes, since the start. Any thread may call it. */
    public long fsyncNs() {
        return fsyncNs.sum();
    }

    /** How many times the disk has confirmed writes. Any thread may call it. */
    public long fsyncs() {
        return fsyncs.sum();
    }

    private void sync() throws IOException {
        long startNs = runtime.nanoTime();
        writer.sync();
        fsyncNs.add(runtime.nanoTime() - startNs);
        fsyncs.increment();

        while (index.segments().size() > 1 && index.oldest().liveBytes == 0) {
            closeOldest();
            deleter.add(index.oldest());
            index.removeOldest();
        }
        deleter.check();
    }

    // ---- segments ----

    private void continueInNewSegment() throws IOException {
        SegmentHeader full = writer.header();
        long end = writer.end();
        writer.close();
        SegmentHeader next = new SegmentHeader(full.identity(), end, random.nextLong());
        writer = SegmentWriter.create(folder, next, segmentBytes / STEPS_PER_SEGMENT);
        beginSegment(full);
    }

    /** Begins the segment that was just created. */
    private void beginSegment(@Nullable SegmentHeader previous) throws IOException {
        long start = writer.header().start();
        if (previous != null) {
            SegmentWriter.seal(folder, previous, start);
        }
        index.beginSegment(start);
        for (Map.Entry<Integer, GroupIndex> each : index.groups().entrySet()) {
            append(each.getKey(), each.getValue().state());
        }
        WalRecords.writeAllStates(writer.beginRecord());
        endRecord();
    }

    /** Copies needed entries to the end if the WAL is too large. Examines about this number of bytes. */
    private void copyFromOldest(long bytes) throws IOException {
        long examined = 0;
        while (examined < bytes && isTooLarge() && index.oldest().liveBytes > 0) {
            SegmentReader reader = openOldest();
            long offset = reader.offset();
            if (!reader.nextFrame()) {
                throw new IOException(Segment.fileName(index.oldest().start) + " is damaged at offset " + offset);
            }
            while (reader.nextRecord()) {
                if (index.isLiveEntry(reader.recordPosition(), reader.record())) {
                    WalRecords.writeCopy(writer.beginRecord(), reader.record());
                    endRecord();
                }
            }
            examined += reader.offset() - offset;
        }
    }

    private boolean isTooLarge() {
        return index.segments().size() > MAX_GARBAGE_FACTOR * (1 + index.liveBytes() / segmentBytes);
    }

    private SegmentReader openOldest() throws IOException {
        SegmentReader reader = oldest;
        if (reader == null) {
            Segment segment = index.oldest();
            reader = SegmentReader.open(folder, segment.start, index.endOf(segment));
            if (reader == null) {
                throw new IOException(Segment.fileName(segment.start) + " has lost its header");
            }
            oldest = reader;
        }
        return reader;
    }

    private void closeOldest() throws IOException {
        if (oldest != null) {
            oldest.close();
            oldest = null;
        }
    }

    /** Marks the end of the last write, so that damage to it will be noticed, and closes the files. */
    @Override
    public void close() throws IOException {
        try {
            if (failure == null) {
                failure = new IOException("The Raft log in " + folder + " is closed");
                writer.endFrame();
                writer.sync();
            }
        } finally {
            runtime.join(deleter.stop());
            writer.close();
            closeOldest();
        }
    }
}
