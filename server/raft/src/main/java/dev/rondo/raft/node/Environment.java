package dev.rondo.raft.node;

import dev.rondo.raft.wal.GroupStore;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * What a node uses of the outside world.
 *
 * @param store the disk. The caller closes it after the node has stopped and {@code writer} has ended its last task
 * @param writer runs the writes and reads of the store, which block. It gets one task at a time
 * @param nanoTime a clock like {@link System#nanoTime}
 * @param random for election timeouts
 */
public record Environment(
        GroupStore store, Executor writer, Network network, LongSupplier nanoTime, RandomGenerator random) {}
