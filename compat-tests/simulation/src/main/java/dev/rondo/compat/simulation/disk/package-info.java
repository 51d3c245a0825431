/**
 * A disk in memory behind {@code java.nio.file}. It forgets and tears unsynced writes, fills up, and fails syncs. Only
 * one thread may run at a time. Read in this order:
 *
 * <ol>
 *   <li>The entry: {@code SimulatedDisk}.
 *   <li>Content: {@code RegularFile} keeps {@code Pages} in the cache and on the {@code Device}.
 *   <li>Names: {@code FileTree} changes them, and {@code Journal} makes them durable.
 *   <li>Loss: {@code PowerCut} draws what survives.
 *   <li>The view of a process: {@code SimulatedFileSystem}, {@code SimulatedProvider}, {@code SimulatedChannel}.
 * </ol>
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.compat.simulation.disk;
