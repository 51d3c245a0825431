package dev.rondo.server.consensus.checkpoint;

import com.google.protobuf.ByteString;
import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.wal.RaftCodec;
import dev.rondo.server.consensus.peer.PeerSender;
import dev.rondo.server.consensus.proto.RaftProtos.CheckpointPart;
import dev.rondo.server.consensus.proto.RaftProtos.CheckpointRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches checkpoints from the leaders of groups, in parts. The receiver asks for one part after the other. If the
 * leader has a newer checkpoint meanwhile, the transfer begins again.
 *
 * <p>Thread-safe. All work with files runs on one thread, so no other one waits for the disk. The same thread deletes
 * the files that are not needed any more. So a deletion never meets a transfer that has begun later.
 */
public final class CheckpointTransfers {
    private static final Logger log = LoggerFactory.getLogger(CheckpointTransfers.class);
    private static final int PART_BYTES = 256 * 1024;
    /** A request is repeated after this time without an answer. */
    private static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A transfer is given up after this time without progress. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    /** A transfer under way. Confined to the thread for files, except for the answer. */
    private static final class Transfer {
        final MemberId leader;
        final Snapshot wanted;
        final CompletableFuture<Snapshot> answer = new CompletableFuture<>();

        @Nullable Snapshot snapshot; // of the parts so far

        long size;
        long askedAtNs;
        long progressAtNs;
        boolean lacksRoom;

        Transfer(MemberId leader, Snapshot wanted) {
            this.leader = leader;
            this.wanted = wanted;
        }
    }

    private final CheckpointFolder folder;
    private final PeerSender sender;
    private final Function<MemberId, @Nullable NodeId> nodes;
    private final LongSupplier nanoTime;
    private final Executor files;
    private final Predicate<Path> isSound;
    private final LongAdder sentBytes = new LongAdder();
    private final Map<Integer, Snapshot> offered = new ConcurrentHashMap<>();
    private final Map<Integer, Long> requestedAtNs = new ConcurrentHashMap<>();
    private final Map<Integer, Transfer> transfers = new ConcurrentHashMap<>(); // changed by the thread for files
    private final Map<Integer, Snapshot> checked = new ConcurrentHashMap<>(); // the same

    /**
     * Creates an object without transfers.
     *
     * @param files runs tasks one after the other
     * @param isSound checks a file before another node begins to fetch it
     */
    public CheckpointTransfers(
            CheckpointFolder folder,
            PeerSender sender,
            Function<MemberId, @Nullable NodeId> nodes,
            LongSupplier nanoTime,
            Executor files,
            Predicate<Path> isSound) {
        this.isSound = isSound;
        this.folder = folder;
        this.sender = sender;
        this.nodes = nodes;
        this.nanoTime = nanoTime;
        this.files = files;
    }

    /** Sets the checkpoint that other nodes get. Older ones are deleted. */
    public void offer(int group, Snapshot checkpoint) {
        offered.put(group, checkpoint);
        files.execute(() -> {
            try {
                folder.keep(group, checkpoint);
            } catch (IOException e) {
                log.warn("Old checkpoints of group {} can't be deleted", group, e);
            }
        });
    }

    /** This node has left a group. All its checkpoints are deleted, and the transfer that is under way ends. */
    public void leave(int group) {
        offered.remove(group);
        files.execute(() -> {
            Transfer transfer = transfers.remove(group);
            if (transfer != null) {
                transfer.answer.completeExceptionally(new IOException("this node has left the group"));
            }
            try {
                folder.deleteAll(group);
                Files.deleteIfExists(folder.temporary(group, "copy"));
            } catch (IOException e) {
                log.warn("The checkpoints of group {}, which this node has left, can't be deleted", group, e);
            }
        });
    }

    /** Whether another node fetches this group's checkpoint. A newer one would make it begin again. */
    public boolean isBeingSent(int group) {
        Long atNs = requestedAtNs.get(group);
        return atNs != null && nanoTime.getAsLong() - atNs < TIMEOUT_NS;
    }

    /** Begins to fetch the newest checkpoint of a group, which must not be older than {@code wanted}. */
    public CompletableFuture<Snapshot> fetch(int group, MemberId leader, Snapshot wanted) {
        Transfer transfer = new Transfer(leader, wanted);
        files.execute(() -> {
            Transfer before = transfers.put(group, transfer);
            if (before != null) {
                before.answer.completeExceptionally(new IOException("another transfer begins"));
            }
            transfer.progressAtNs = nanoTime.getAsLong();
            ask(group, transfer);
        });
        return transfer.answer;
    }

    private void ask(int group, Transfer transfer) {
        transfer.askedAtNs = nanoTime.getAsLong();
        NodeId node = nodes.apply(transfer.leader);
        if (node != null) {
            CheckpointRequest request = CheckpointRequest.newBuilder()
                    .setGroup(group)
                    .setMinIndex(transfer.wanted.index())
                    .setOffset(transfer.size)
                    .build();
            sender.send(node, PeerSender.Kind.CHECKPOINT_REQUEST, request.toByteArray());
        }
    }

    /** Repeats lost requests, and gives up transfers that do not go on. Must be called several times a second. */
    public void tick() {
        if (transfers.isEmpty() && checked.isEmpty()) {
            return; // the thread for files may sleep
        }
        files.execute(() -> {
            long nowNs = nanoTime.getAsLong();
            transfers.forEach((group, transfer) -> {
                if (nowNs - transfer.progressAtNs > TIMEOUT_NS) {
                    giveUp(
                            group,
                            transfer,
                            new IOException(
                                    transfer.lacksRoom ? "the disk has no room for it" : "the leader does not answer"));
                } else if (nowNs - transfer.askedAtNs > REPEAT_NS) {
                    ask(group, transfer);
                }
            });
            transfers.values().removeIf(transfer -> transfer.answer.isDone());
            checked.keySet().removeIf(group -> !isBeingSent(group));
        });
    }

    /** Deletes the parts so far, because they may have taken the last free space. */
    private void giveUp(int group, Transfer transfer, IOException reason) {
        transfers.remove(group);
        try {
            Files.deleteIfExists(folder.temporary(group, "copy"));
        } catch (IOException e) {
            reason.addSuppressed(e);
        }
        transfer.answer.completeExceptionally(reason);
    }

    // ---- the leader ----

    /** The size of all parts that this node has sent. */
    public long sentBytes() {
        return sentBytes.sum();
    }

    /** Another node asks for a part of a checkpoint. */
    public void requested(NodeId from, byte[] message) {
        CheckpointRequest request;
        try {
            request = CheckpointRequest.parseFrom(message);
        } catch (IOException e) {
            log.warn("A request for a checkpoint can't be read", e);
            return;
        }
        int group = request.getGroup();
        long offset = request.getOffset();
        Snapshot snapshot = offered.get(group);
        if (snapshot != null && snapshot.index() >= request.getMinIndex() && snapshot.index() > 0 && offset >= 0) {
            requestedAtNs.put(group, nanoTime.getAsLong());
            files.execute(() -> send(from, group, snapshot, offset));
        }
    }

    private void send(NodeId to, int group, Snapshot snapshot, long offset) {
        Path path = folder.file(group, snapshot);
        boolean isReplaced = !snapshot.equals(offered.get(group));
        if (isReplaced || !snapshot.equals(checked.get(group)) && !isSound.test(path)) {
            return;
        }
        checked.put(group, snapshot);
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            long size = file.size();
            ByteBuffer part = ByteBuffer.allocate(Math.clamp(size - offset, 0, PART_BYTES));
            while (part.hasRemaining() && file.read(part, offset + part.position()) >= 0) {
                // until the part is full
            }
            CheckpointPart message = CheckpointPart.newBuilder()
                    .setGroup(group)
                    .setSnapshot(ByteString.copyFrom(RaftCodec.toBytes(snapshot)))
                    .setFileSize(size)
                    .setOffset(offset)
                    .setData(ByteString.copyFrom(part.array()))
                    .build();
            sender.send(to, PeerSender.Kind.CHECKPOINT_PART, message.toByteArray());
            sentBytes.add(part.capacity());
        } catch (IOException e) {
            log.warn("Checkpoint {} of group {} can't be sent", snapshot, group, e);
        }
    }

    // ---- the receiver ----

    /**
     * A part of a checkpoint has arrived. It counts only if it comes from the leader that was asked: the checkpoints of
     * two nodes can have the same description and different bytes.
     */
    public void received(NodeId from, byte[] message) {
        files.execute(() -> {
            try {
                take(from, CheckpointPart.parseFrom(message));
            } catch (IOException e) {
                log.warn("A part of a checkpoint can't be read; it will be asked for again", e);
            }
        });
    }

    private void take(NodeId from, CheckpointPart part) throws IOException {
        int group = part.getGroup();
        Transfer transfer = transfers.get(group);
        if (transfer == null || !from.equals(nodes.apply(transfer.leader))) {
            return;
        }
        if (!part.hasData()) {
            throw new IOException("a part of a checkpoint is damaged");
        }
        Snapshot snapshot = RaftCodec.snapshot(part.getSnapshot().toByteArray());
        if (snapshot.index() < transfer.wanted.index()) {
            return; // an answer to an earlier request
        }
        long size = part.getFileSize();
        long offset = part.getOffset();
        if (!snapshot.equals(transfer.snapshot)) {
            transfer.size = 0;
            if (offset != 0) { // a newer checkpoint than that of the parts so far
                transfer.snapshot = null;
                ask(group, transfer);
                return;
            }
            transfer.snapshot = snapshot;
        }
        transfer.lacksRoom = size - transfer.size > folder.freeBytes();
        if (offset == transfer.size && !transfer.lacksRoom) {
            append(group, transfer, snapshot, part.getData().toByteArray(), size);
        }
    }

    private void append(int group, Transfer transfer, Snapshot snapshot, byte[] part, long size) {
        Path file = folder.temporary(group, "copy");
        boolean isLast = transfer.size + part.length >= size;
        try {
            write(file, transfer.size, part, isLast);
            if (isLast) {
                folder.finish(file, group, snapshot);
            }
        } catch (IOException e) { // earlier parts may be lost too, so this transfer can't go on
            giveUp(group, transfer, new IOException("the checkpoint can't be written: " + e.getMessage(), e));
            return;
        }
        transfer.size += part.length;
        transfer.progressAtNs = nanoTime.getAsLong();
        if (isLast) {
            transfers.remove(group);
            transfer.answer.complete(snapshot);
        } else {
            ask(group, transfer);
        }
    }

    private static void write(Path file, long offset, byte[] part, boolean isLast) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.truncate(offset);
            ByteBuffer rest = ByteBuffer.wrap(part);
            while (rest.hasRemaining()) {
                channel.write(rest, offset + rest.position());
            }
            if (isLast) {
                channel.force(true);
            }
        }
    }
}
