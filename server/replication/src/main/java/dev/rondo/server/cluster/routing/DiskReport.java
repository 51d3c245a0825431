package dev.rondo.server.cluster.routing;

import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/**
 * What a node with a Raft log says of its disk.
 *
 * @param totalBytes what the disk has for the node: its files and the free space
 * @param neededBytes what it should have
 * @param isFull whether the node has no room for further writes
 */
public record DiskReport(
        long logBytes, long checkpointBytes, long freeBytes, long totalBytes, long neededBytes, boolean isFull) {

    /** What is wrong with the disk, as a sentence; null if nothing is. */
    public @Nullable String shortage(String node) {
        String sentence = "The disk of " + node + (isFull ? " is full" : " is too small");
        if (totalBytes < neededBytes) {
            return sentence + ": it has " + mb(totalBytes) + " for the node, which needs " + mb(neededBytes) + ".";
        }
        return isFull ? sentence + "." : null;
    }

    /** The sizes, for people. */
    public String summary() {
        return "log " + mb(logBytes) + ", checkpoints " + mb(checkpointBytes) + ", free " + mb(freeBytes);
    }

    private static String mb(long bytes) {
        return (bytes >> 20) + " MB";
    }

    public void describe(InfoText text) {
        text.field("raft_disk_log_bytes", logBytes)
                .field("raft_disk_checkpoint_bytes", checkpointBytes)
                .field("raft_disk_free_bytes", freeBytes)
                .field("raft_disk_needed_bytes", neededBytes)
                .field("raft_disk_full", isFull ? 1 : 0);
    }

    public void addTo(Metrics metrics) {
        metrics.gauge("rondo_raft_disk_log_bytes", "Size of the files of the Raft log", logBytes)
                .gauge("rondo_raft_disk_checkpoint_bytes", "Size of the checkpoint files", checkpointBytes)
                .gauge("rondo_raft_disk_free_bytes", "Free space on the disk of the Raft log", freeBytes)
                .gauge("rondo_raft_disk_needed_bytes", "Disk space that the node should have in all", neededBytes)
                .gauge("rondo_raft_disk_full", "Whether the disk has no room for further writes", isFull);
    }
}
