package dev.rondo.server.backup.node;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Worker;
import dev.rondo.server.backup.RespLink;
import dev.rondo.server.backup.SettingsFile;
import dev.rondo.server.backup.SnapshotLink;
import dev.rondo.server.backup.SnapshotStep;
import dev.rondo.server.backup.UnavailableException;
import dev.rondo.server.backup.store.SlotRanges;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.persistence.snapshot.ServedSnapshot;
import dev.rondo.server.persistence.snapshot.SnapshotMemoryException;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.UnloadableValueException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the {@linkplain SnapshotStep steps} of one reader, on a thread of its own. The reader asks for each piece, so
 * the node buffers only one. A reader that is too slow loses its snapshot, because old values would fill the heap.
 * Thread-safe; the reader has one request at a time.
 */
final class SnapshotSession implements SnapshotLink {
    private static final Logger log = LoggerFactory.getLogger(SnapshotSession.class);
    private static final int PIECE_BYTES = 1 << 18;
    private static final long MAX_IDLE_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long MAX_COMMIT_NS = TimeUnit.MILLISECONDS.toNanos(RespLink.TIMEOUT_MS / 2);
    private static final long CHECK_MS = 20;
    private static final byte[] EMPTY = {};

    private record Request(SnapshotStep step, String argument, CompletableFuture<byte[]> reply) {}

    private final NodeRuntime runtime;
    private final SnapshotSessions owner;
    private final Databases databases;
    private final @Nullable CommonCut cut;
    private final WriteProgress.@Nullable Source groupLog;
    private final boolean withTls;
    private final BlockingQueue<Request> requests = new ArrayBlockingQueue<>(1);
    private volatile @Nullable Worker worker;
    private Runnable ended = () -> {};
    private volatile SnapshotSessions.@Nullable FullSync fullSync;

    // Confined to the thread.
    private @Nullable Request unanswered;
    private @Nullable ServedSnapshot snapshot;
    private CommonCut.@Nullable Mark mark;
    private @Nullable WriteProgress includedWrites;
    private boolean isHolding;
    private String withoutSnapshot = "no snapshot was taken";

    SnapshotSession(NodeRuntime runtime, SnapshotSessions owner, boolean withTls) {
        this.runtime = runtime;
        this.owner = owner;
        this.databases = owner.node.get().databases();
        this.cut = owner.cluster.commonCut();
        this.groupLog = owner.cluster.writes();
        this.withTls = withTls;
    }

    SnapshotSession start(Runnable whenEnded) {
        ended = whenEnded;
        worker = runtime.spawn("backup-snapshot", this::run);
        return this;
    }

    /** Makes the snapshot of all slots a part of a full sync. */
    void belongsTo(SnapshotSessions.FullSync sync) {
        fullSync = sync;
    }

    CompletableFuture<byte[]> submit(SnapshotStep step, String argument) {
        Request request = new Request(step, argument, new CompletableFuture<>());
        requests.add(request);
        return request.reply;
    }

    @Override
    public byte[] call(SnapshotStep step, String argument) throws IOException {
        try {
            return runtime.get(submit(step, argument), TimeUnit.MILLISECONDS.toNanos(RespLink.TIMEOUT_MS));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e);
        } catch (TimeoutException e) {
            throw new UnavailableException("the snapshot of this node does not advance", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    @Override
    public void close() {
        Worker running = worker;
        if (running != null) {
            running.interrupt();
        }
    }

    private void run() {
        try {
            while (true) {
                try {
                    answer(execute(next()));
                } catch (InterruptedException | InterruptedIOException e) {
                    return;
                } catch (IOException e) {
                    fail(e);
                } catch (SnapshotMemoryException e) {
                    log.warn("A snapshot is given up: it is read too slowly for the changes of its keys");
                    fail(new UnavailableException(
                            "the snapshot was read too slowly, and its old values do not fit into memory", e));
                } catch (UnloadableValueException e) {
                    requireNonNull(fullSync).refuse(String.valueOf(e.getMessage()));
                    fail(new IOException(e.getMessage(), e));
                } catch (RuntimeException | Error e) {
                    fail(new IOException("the snapshot has failed: " + e, e));
                    Guard.tell(log, "A snapshot has failed", e);
                }
            }
        } finally {
            drop();
            release();
            ended.run();
        }
    }

    /** Waits for a request, unless one has no answer yet. */
    private Request next() throws IOException {
        long startNs = runtime.nanoTime();
        try {
            while (unanswered == null) {
                checkMemory();
                if (runtime.nanoTime() - startNs > MAX_IDLE_NS) {
                    throw new InterruptedIOException();
                }
                unanswered = runtime.poll(requests, TimeUnit.MILLISECONDS.toNanos(CHECK_MS));
            }
            return unanswered;
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    private void checkMemory() {
        if (snapshot != null) {
            snapshot.checkMemory();
        }
    }

    private void answer(byte[] reply) throws IOException {
        Request request = next();
        unanswered = null;
        request.reply.complete(reply);
    }

    private void fail(IOException failure) {
        drop();
        release();
        withoutSnapshot = String.valueOf(failure.getMessage());
        if (unanswered != null) {
            unanswered.reply.completeExceptionally(failure);
            unanswered = null;
        }
    }

    private byte[] execute(Request request) throws IOException, InterruptedException {
        switch (request.step) {
            case STATUS -> {
                return owner.status(withTls).encode();
            }
            case HOLD -> hold();
            case TAKE -> {
                return take(request.argument);
            }
            case CONFIRM -> confirm();
            case RELEASE -> release();
            case USERS -> {
                return owner.users();
            }
            case SETTINGS -> {
                return SettingsFile.encode(owner.config);
            }
            case READ -> stream();
            case DONE -> noteBackup(request.argument);
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
        return EMPTY;
    }

    private void hold() throws IOException, InterruptedException {
        if (cut != null) {
            release();
            isHolding = true;
            cut.hold();
        }
    }

    private byte[] take(String slots) throws IOException, InterruptedException {
        drop();
        SnapshotSessions.FullSync sync = fullSync;
        Dialect dialect = sync == null ? Dialect.RONDO : sync.dialect();
        ServedSnapshot taken = slots.isEmpty()
                ? ServedSnapshot.takeAll(databases, owner.source, dialect, all -> {
                    noteWrites();
                    if (sync != null) {
                        sync.moment();
                    }
                })
                : ServedSnapshot.take(databases, owner.source, dialect, SlotRanges.parse(slots), this::markMoment);
        if (taken == null) {
            throw new UnavailableException("a script or transaction keeps a slot");
        }
        snapshot = taken;
        if (databases.isInFullSync()) {
            throw new UnavailableException("REPLICAOF has not loaded all keys of its source yet");
        }
        if (owner.mayBeReplaced()) {
            throw new UnavailableException("other nodes may have replaced this one");
        }
        awaitCommit();
        return Ascii.bytes(taken.keys() + " " + SlotRanges.format(taken.slots()));
    }

    private void markMoment(BitSet slots) {
        noteWrites();
        mark = cut == null ? null : cut.mark(slots);
    }

    private void noteWrites() {
        includedWrites = groupLog == null ? null : groupLog.writesSoFar();
    }

    /** The keys of a group's primary are ahead of its log. No reader may get writes that are rolled back later. */
    private void awaitCommit() throws UnavailableException, InterruptedException {
        if (groupLog == null) {
            return;
        }
        WriteProgress writes = includedWrites;
        long startNs = runtime.nanoTime();
        while (writes == null || !writes.isCommitted()) {
            if (writes == null || owner.mayBeReplaced() || runtime.nanoTime() - startNs > MAX_COMMIT_NS) {
                throw new UnavailableException("no majority has committed the last writes of the snapshot");
            }
            checkMemory();
            runtime.sleep(TimeUnit.MILLISECONDS.toNanos(CHECK_MS));
        }
    }

    private void confirm() throws IOException, InterruptedException {
        if (mark == null) {
            throw new UnavailableException(withoutSnapshot);
        }
        mark.confirm();
    }

    private void release() {
        if (isHolding) {
            isHolding = false;
            requireNonNull(cut).release();
        }
    }

    /** Answers READ until the file ends. */
    private void stream() throws IOException {
        if (snapshot == null) {
            throw new UnavailableException(withoutSnapshot);
        }
        Pieces pieces = new Pieces(snapshot);
        snapshot.write(pieces, owner.config);
        pieces.send();
        drop();
    }

    private void noteBackup(String ageMs) throws IOException {
        if (!ageMs.matches("\\d{1,12}")) {
            throw new IOException("invalid age");
        }
        owner.stats.taken(runtime.wallMs() - Long.parseLong(ageMs));
    }

    private void drop() {
        if (snapshot != null) {
            snapshot.close();
        }
        snapshot = null;
        mark = null;
    }

    /** Cuts the file into replies. */
    private final class Pieces implements WritableByteChannel {
        private final ServedSnapshot source;
        private final ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES).position(Long.BYTES);

        Pieces(ServedSnapshot source) {
            this.source = source;
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            if (!piece.hasRemaining()) {
                send();
            }
            int length = Math.min(bytes.remaining(), piece.remaining());
            piece.put(bytes.slice().limit(length));
            bytes.position(bytes.position() + length);
            return length;
        }

        void send() throws IOException {
            if (next().step != SnapshotStep.READ) {
                throw new IOException("the snapshot was not read to its end");
            }
            answer(Arrays.copyOf(piece.putLong(0, source.keysWritten()).array(), piece.position()));
            piece.position(Long.BYTES);
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }
}
