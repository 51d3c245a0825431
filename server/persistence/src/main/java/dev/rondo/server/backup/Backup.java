package dev.rondo.server.backup;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Waits;
import dev.rondo.server.backup.ClusterLinks.LinkedNode;
import dev.rondo.server.backup.store.BackupManifest;
import dev.rondo.server.backup.store.BackupManifest.Part;
import dev.rondo.server.backup.store.BackupManifest.SupplementFile;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.Progress;
import dev.rondo.server.backup.store.SlotRanges;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.backup.store.Supplement;
import dev.rondo.server.jvm.Sha256;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one backup. In each round, it asks the nodes for the slots that it still lacks, and streams their snapshots to
 * the store side by side. After a failover or a move, the next round gets the rest. A common cut needs all slots in one
 * round. Users and settings come from one of the nodes that give a snapshot. For one thread.
 */
public final class Backup {
    /** How long a backup goes on without getting any further slot. It covers a failover. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Logger log = LoggerFactory.getLogger(Backup.class);
    private static final long RETRY_MS = 500;
    /** A stream can take longer than the timeout. So many rounds with only broken streams renew it. */
    private static final int MAX_BROKEN_ROUNDS = 3;

    /** Slots of one node. {@code keys} is 0 until they are taken. {@code dataBytes} is the size of all its data. */
    private record NodeSlots(SnapshotLink link, BitSet slots, long keys, long dataBytes) {}

    private interface Task<T> {
        T run(NodeSlots source) throws IOException;
    }

    private final NodeRuntime runtime;
    private final ClusterLinks links;
    private final BackupStore store;
    private final String folder;
    private final Progress progress;

    private final Queue<Part> parts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger files = new AtomicInteger();
    private final AtomicLong keysDone = new AtomicLong();
    private final Set<Supplement> unasked = EnumSet.allOf(Supplement.class);
    private final Map<Supplement, byte[]> supplements = new EnumMap<>(Supplement.class);
    private final List<SupplementFile> supplementFiles = new ArrayList<>(); // those that this backup has written
    private volatile boolean isRoundLost; // the other streams can end
    private boolean needsCommonCut;
    private String obstacle = "no node serves them";

    /** @param name of the new folder in the store */
    public Backup(NodeRuntime runtime, ClusterLinks links, BackupStore store, String name, Progress progress) {
        this.runtime = runtime;
        this.links = links;
        this.store = store;
        this.folder = name + "/";
        this.progress = progress;
    }

    /** Like {@link #take}, without users and settings. */
    public StoredBackup takeKeys(Duration timeout) throws IOException, InterruptedException {
        unasked.clear();
        return take(timeout);
    }

    /** Takes the backup, once. After a failure, it deletes its own files. */
    public StoredBackup take(Duration timeout) throws IOException, InterruptedException {
        if (!store.list(folder).isEmpty()) {
            throw new IOException(store.locate(folder) + " exists already");
        }
        Instant time = Instant.ofEpochMilli(runtime.wallMs());
        try {
            collect(timeout);
            writeSupplements();
            BackupManifest manifest = new BackupManifest(
                    time,
                    parts.stream().sorted(Comparator.comparing(Part::file)).toList(),
                    List.copyOf(supplementFiles));
            write(BackupManifest.FILE, manifest.encode());
            return new StoredBackup(store, folder, manifest);
        } catch (IOException | InterruptedException | RuntimeException e) {
            try {
                discardParts();
                for (SupplementFile each : supplementFiles) {
                    store.delete(folder + each.kind().file());
                }
                store.delete(folder);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        } finally {
            links.close();
        }
    }

    private void writeSupplements() throws IOException {
        for (Map.Entry<Supplement, byte[]> each : supplements.entrySet()) {
            write(each.getKey().file(), each.getValue());
            supplementFiles.add(SupplementFile.of(each.getKey(), each.getValue()));
        }
    }

    private void write(String file, byte[] contents) throws IOException {
        try (BackupStore.Upload upload = store.create(folder + file, contents.length)) {
            upload.write(contents, 0, contents.length);
            upload.commit();
        }
    }

    /** Tells the nodes of a backup, for their metrics. The backup is good even if this fails. */
    public static void announce(NodeRuntime runtime, ClusterLinks links, BackupManifest manifest) {
        try {
            for (LinkedNode node : links.connect(absent -> {})) {
                node.link()
                        .call(
                                SnapshotStep.DONE,
                                Long.toString(Math.max(
                                        0, runtime.wallMs() - manifest.time().toEpochMilli())));
            }
        } catch (IOException e) {
            log.warn("Not all nodes know of the new backup: {}", e.getMessage());
        }
    }

    private void collect(Duration timeout) throws IOException, InterruptedException {
        long advancedAtNs = runtime.nanoTime();
        int brokenRounds = 0;
        while (true) {
            int before = parts.size();
            int filesBefore = files.get();
            round(links.connect(this::note));
            if (missing().isEmpty()) {
                return;
            }
            links.close();
            if (needsCommonCut) {
                discardParts();
            }
            if (parts.size() > before || files.get() > filesBefore && ++brokenRounds <= MAX_BROKEN_ROUNDS) {
                advancedAtNs = runtime.nanoTime();
            } else if (runtime.nanoTime() - advancedAtNs >= timeout.toNanos()) {
                throw new IOException(
                        "the backup was given up without " + missing().cardinality() + " slots: " + obstacle);
            }
            runtime.sleep(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
        }
    }

    private void round(List<LinkedNode> nodes) throws IOException, InterruptedException {
        isRoundLost = false;
        BitSet unserved = missing();
        List<NodeSlots> sources = new ArrayList<>();
        for (LinkedNode node : nodes) {
            needsCommonCut |= node.status().needsCommonCut();
            BitSet slots = (BitSet) node.status().served().clone();
            slots.and(unserved);
            unserved.andNot(slots);
            if (!slots.isEmpty()) {
                sources.add(new NodeSlots(node.link(), slots, 0, node.status().dataBytes()));
            }
        }
        if (needsCommonCut && !unserved.isEmpty()) {
            return;
        }
        List<NodeSlots> taken = needsCommonCut ? takeAtCommonCut(sources) : onAll(sources, this::takeSnapshot);
        if (!readSupplements(taken)) {
            return;
        }
        keysDone.set(parts.stream().mapToLong(Part::keys).sum());
        long total = keysDone.get() + taken.stream().mapToLong(NodeSlots::keys).sum();
        onAll(taken, source -> parts.add(stream(source, total)));
    }

    /**
     * Asks the first node that answers. A node that has given a snapshot is in touch with its cluster, so it knows the
     * present users. Returns false if none has answered: a fault must not look like a missing permission.
     */
    private boolean readSupplements(List<NodeSlots> sources) throws IOException {
        for (NodeSlots source : sources) {
            try {
                for (Supplement each : List.copyOf(unasked)) {
                    byte[] contents = source.link.call(SnapshotStep.of(each));
                    unasked.remove(each);
                    if (contents.length > 0) {
                        supplements.put(each, contents);
                    }
                }
            } catch (UnavailableException e) {
                note(e);
            }
        }
        return unasked.isEmpty();
    }

    /** Each step ends on all nodes before the next one begins. */
    private List<NodeSlots> takeAtCommonCut(List<NodeSlots> sources) throws IOException, InterruptedException {
        onAll(sources, source -> source.link.call(SnapshotStep.HOLD));
        List<NodeSlots> taken = onAll(sources, this::takeSnapshot);
        onAll(sources, source -> source.link.call(SnapshotStep.CONFIRM));
        onAll(sources, source -> source.link.call(SnapshotStep.RELEASE));
        return taken;
    }

    private NodeSlots takeSnapshot(NodeSlots wanted) throws IOException {
        String[] reply = Ascii.string(wanted.link.call(SnapshotStep.TAKE, SlotRanges.format(wanted.slots)))
                .split(" ", 2);
        BitSet slots = SlotRanges.parse(reply[1]);
        if (slots.isEmpty() || needsCommonCut && !slots.equals(wanted.slots)) {
            throw new UnavailableException("slots have moved");
        }
        return new NodeSlots(wanted.link, slots, Long.parseLong(reply[0]), wanted.dataBytes);
    }

    private Part stream(NodeSlots source, long totalKeys) throws IOException {
        String file = "part-" + files.incrementAndGet() + ".rdb";
        MessageDigest digest = Sha256.newDigest();
        long bytes = 0;
        long keys = 0;
        try (BackupStore.Upload upload = store.create(folder + file, source.dataBytes)) {
            for (byte[] piece = read(source); piece.length > 0; piece = read(source)) {
                int length = piece.length - Long.BYTES;
                upload.write(piece, Long.BYTES, length);
                digest.update(piece, Long.BYTES, length);
                bytes += length;
                long more = ByteBuffer.wrap(piece).getLong() - keys;
                keys += more;
                progress.advanced(keysDone.addAndGet(more), totalKeys);
            }
            upload.commit();
        }
        return new Part(file, bytes, source.keys, HexFormat.of().formatHex(digest.digest()), source.slots);
    }

    private byte[] read(NodeSlots source) throws IOException {
        if (isRoundLost) {
            throw new UnavailableException("another file has failed");
        }
        return source.link.call(SnapshotStep.READ);
    }

    /**
     * Runs a task for all sources side by side, unless the round is lost. Returns the results of the available nodes.
     */
    private <T> List<T> onAll(List<NodeSlots> sources, Task<T> task) throws IOException, InterruptedException {
        if (isRoundLost || sources.isEmpty()) {
            return List.of();
        }
        ExecutorService threads = runtime.newExecutor("backup-part", sources.size());
        try {
            return onAll(sources, task, threads);
        } finally {
            threads.shutdownNow(); // tasks still run only after an interrupt
            runtime.awaitUninterruptibly(threads::awaitTermination, TimeUnit.MILLISECONDS.toNanos(RespLink.TIMEOUT_MS));
        }
    }

    private <T> List<T> onAll(List<NodeSlots> sources, Task<T> task, Executor threads)
            throws IOException, InterruptedException {
        List<T> results = new ArrayList<>();
        BlockingQueue<Future<T>> ended = new LinkedBlockingQueue<>();
        CompletionService<T> running = new ExecutorCompletionService<>(threads, ended);
        sources.forEach(source -> running.submit(() -> task.run(source)));
        IOException fatal = null;
        for (int i = 0; i < sources.size(); i++) {
            try {
                results.add(runtime.get(requireNonNull(runtime.poll(ended, Waits.FOREVER))));
            } catch (ExecutionException e) {
                if (isRoundLost) {
                    continue; // the first failure is the cause
                }
                if (e.getCause() instanceof UnavailableException unavailable) {
                    note(unavailable);
                } else {
                    fatal = e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
                }
                isRoundLost = needsCommonCut || fatal != null;
            }
        }
        if (fatal != null) {
            throw fatal;
        }
        return results;
    }

    private void note(UnavailableException failure) {
        obstacle = String.valueOf(failure.getMessage());
        log.debug("The backup goes on after a failure: {}", obstacle);
    }

    private BitSet missing() {
        BitSet missing = SlotRanges.all();
        parts.forEach(part -> missing.andNot(part.slots()));
        return missing;
    }

    private void discardParts() throws IOException {
        for (Part part = parts.poll(); part != null; part = parts.poll()) {
            store.delete(folder + part.file());
        }
    }
}
