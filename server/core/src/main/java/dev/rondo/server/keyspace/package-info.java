/**
 * Slots and their entries: the unit of ownership, atomicity, order, replication and expiry. In reading order:
 *
 * <ul>
 *   <li>Slots: {@code Slot} and {@code Entry}, then {@code Keyspace} and {@code Databases}.
 *   <li>Storage: {@code Records} keeps the keys of a slot. {@code RecordLayout} has their format, and {@code
 *       HandleTable} finds them.
 *   <li>Locks: {@code ReservableLock} for one slot, {@code SlotLocks} for several.
 *   <li>Memory: {@code NodeMemory} holds the parts that all slots share. {@code Reclaimer} frees the space of
 *       the {@code Allocator} in the background.
 *   <li>Expiry: {@code Expirer}.
 *   <li>Eviction: {@code EvictionState} keeps the LRU field of a key ({@code LruLfuClock}, {@code S3FifoField}).
 *   <li>Snapshots: {@code CopyOnWriteView}. Remembered deletions: {@code Tombstones}.
 *   <li>Clients that watch, wait for or cache keys: {@code SlotListeners}.
 * </ul>
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.keyspace;
