package dev.rondo.server.cluster.table;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Worker;
import dev.rondo.server.keyspace.NodeMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How much data a node can store, so that its disk still has room for a rewrite of the AOF. Without this bound, the
 * replicas of a node with a full disk would fill the other disks too.
 *
 * <p>One thread calls {@link #measure}. Any thread may ask for the {@link #bytes}.
 */
public final class DiskCapacity {
    private static final Logger log = LoggerFactory.getLogger(DiskCapacity.class);

    private final NodeRuntime runtime;
    private volatile long bytes = Long.MAX_VALUE;
    private @Nullable Worker measuring;

    public DiskCapacity(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /** The result of the last measurement. */
    public long bytes() {
        return bytes;
    }

    /**
     * Begins a measurement, unless one is under way. It has its own thread, because a failing disk may never answer.
     *
     * @param folder where the AOF is; null if there is none
     */
    public void measure(@Nullable Path folder, NodeMemory memory) {
        if (folder == null) {
            bytes = Long.MAX_VALUE;
        } else if (measuring == null || !measuring.isAlive()) {
            measuring = runtime.spawn("disk-capacity", () -> measureNow(folder, memory));
        }
    }

    /** Like {@link #measure}, but waits for the disk. */
    public void measureNow(Path folder, NodeMemory memory) {
        try {
            // Further data is appended once, and a rewrite writes all data again.
            bytes = Files.getFileStore(folder).getUsableSpace() / 2
                    + memory.usage().storedBytes() / 2;
        } catch (IOException e) {
            log.debug("The free space of {} is unknown", folder, e);
        }
    }
}
