package dev.rondo.server.client.session;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.KeyWatcher;
import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The commands that a client has queued since MULTI, and the keys that it watches. Confined to the client's event loop,
 * except for the mark that a watched key was touched.
 */
public final class Transaction implements KeyWatcher {
    /** Limits the memory of a client that queues commands but never executes them. */
    static final int MAX_QUEUED_COMMANDS = 1_000_000;

    /** Memory of a watched key without its name, here and in its slot. */
    private static final int WATCH_BYTES = 160;

    public record Queued(CommandSpec spec, byte[][] arguments) {}

    private record Watched(Slot slot, Key key) {}

    private final Runnable whenResized;
    private List<Queued> queue = new ArrayList<>();
    /** The watched keys. The value tells whether the key had already expired when the watch began. */
    private Map<Watched, Boolean> watched = new LinkedHashMap<>();

    /** Watched keys of several slots, with their versions at that time. */
    private Map<Key, Long> versions = new LinkedHashMap<>();

    private long watchedBytes;
    private boolean open;
    private boolean broken;
    private boolean grows;
    private boolean writes;
    private boolean wholeKeyspace;
    private CommandSpec.RunsOn runsOn = CommandSpec.RunsOn.EVENT_LOOP;
    private volatile boolean touched;
    private long queuedBytes;
    private long argumentBytes;
    private int selectedDatabase = -1;

    /** @param whenResized called after each change of {@link #bytes} */
    public Transaction(Runnable whenResized) {
        this.whenResized = whenResized;
    }

    public boolean isOpen() {
        return open;
    }

    public void open() {
        open = true;
    }

    /** Called when a command could not be queued. EXEC will then fail. */
    public void markBroken() {
        broken = open;
    }

    public boolean isBroken() {
        return broken;
    }

    /** Queues a command for EXEC. Does nothing if EXEC is certain to fail. */
    public void queue(CommandSpec spec, byte[][] arguments) {
        if (spec.is(Flag.SELECTS_DATABASE)) {
            Long number = Arguments.longOrNull(arguments[1]);
            selectedDatabase = number == null ? selectedDatabase : number.intValue();
        }
        if (broken || touched) {
            return;
        }
        if (queue.size() == MAX_QUEUED_COMMANDS) {
            broken = true;
            throw new CommandException("ERR too many commands in one transaction");
        }
        queue.add(new Queued(spec, arguments));
        resize(queuedBytes + ObjectSize.ofArrays(arguments), watchedBytes);
        argumentBytes += Effects.sizeBytes(arguments);
        grows |= spec.is(Flag.DENYOOM);
        writes |= spec.is(Flag.WRITE) || spec.is(Flag.MAY_REPLICATE);
        wholeKeyspace |= spec.isWholeKeyspace();
        runsOn = spec.runsOn().compareTo(runsOn) > 0 ? spec.runsOn() : runsOn;
    }

    /** The queued commands. The list keeps them when the transaction ends. */
    public List<Queued> queue() {
        return queue;
    }

    /** The keys that the queued commands name, in their order. */
    public List<byte[]> keys() {
        List<byte[]> keys = new ArrayList<>();
        queue.forEach(queued -> keys.addAll(queued.spec.keysOrNone(queued.arguments)));
        return keys;
    }

    /** The stored keys that the queued commands use in a sharded cluster, if they begin in database {@code first}. */
    public List<byte[]> storedKeys(int first, Databases databases) {
        List<byte[]> keys = new ArrayList<>();
        int database = first;
        for (Queued queued : queue) {
            Long selected = queued.spec.is(Flag.SELECTS_DATABASE) ? Arguments.longOrNull(queued.arguments[1]) : null;
            database = selected != null && databases.isSelectable(selected) ? selected.intValue() : database;
            keys.addAll(queued.spec.storedKeys(database, queued.arguments, databases::isSelectable));
        }
        return keys;
    }

    /** The slots of the {@link #keys}, each once, in the same order. */
    public List<Integer> slots() {
        return keys().stream().map(KeySlot::of).distinct().toList();
    }

    /** The database of the last queued SELECT; negative if there is none. */
    public int selectedDatabase() {
        return selectedDatabase;
    }

    /** The size of the arguments of all queued commands. */
    public long argumentBytes() {
        return argumentBytes;
    }

    /** The memory of the queued commands, in bytes. */
    public long queuedBytes() {
        return queuedBytes;
    }

    /** The bytes of the queued commands and the watched keys. */
    public long bytes() {
        return queuedBytes + watchedBytes;
    }

    /** The only method that may change the terms of {@link #bytes}. */
    private void resize(long newQueuedBytes, long newWatchedBytes) {
        queuedBytes = newQueuedBytes;
        watchedBytes = newWatchedBytes;
        whenResized.run();
    }

    /** Whether a watched key was reported as changed. */
    public boolean isMarkedTouched() {
        return touched;
    }

    /** Whether a queued command may write. */
    public boolean writes() {
        return writes;
    }

    /** Whether a queued command may need more memory. */
    public boolean grows() {
        return grows;
    }

    /** The threads that can run all queued commands. */
    public CommandSpec.RunsOn runsOn() {
        return runsOn;
    }

    public boolean isWholeKeyspace() {
        return wholeKeyspace;
    }

    /** Ends the transaction, executed or not, and all watches. */
    public void close() {
        queue = new ArrayList<>();
        resize(0, watchedBytes);
        argumentBytes = 0;
        selectedDatabase = -1;
        open = false;
        broken = false;
        grows = false;
        writes = false;
        wholeKeyspace = false;
        runsOn = CommandSpec.RunsOn.EVENT_LOOP;
        unwatch();
    }

    /** Watches a stored key. Its slot must be locked. */
    public void watch(Slot slot, byte[] key, long nowMs) {
        Entry entry = slot.find(key);
        if (watched.putIfAbsent(new Watched(slot, new Key(key)), entry != null && entry.isExpired(nowMs)) == null) {
            slot.listeners().watch(key, this);
            resize(queuedBytes, watchedBytes + ObjectSize.ofArray(key.length) + WATCH_BYTES);
        }
    }

    /**
     * Watches a key whose slot another node may serve. Only a transaction over several slots can see whether it has
     * changed, because it compares the versions.
     */
    public void watch(byte[] key, long version) {
        if (versions.putIfAbsent(new Key(key), version) == null) {
            resize(queuedBytes, watchedBytes + ObjectSize.ofArray(key.length) + WATCH_BYTES);
        }
    }

    /** The versions that keys of other nodes must still have, by key. */
    public Map<Key, Long> watchedVersions() {
        return versions;
    }

    /** Ends all watches. Locks one slot after the other, so the caller must not hold the lock of another slot. */
    public void unwatch() {
        for (Watched watch : watched.keySet()) {
            watch.slot.lock();
            try {
                watch.slot.listeners().unwatch(watch.key.bytes(), this);
            } finally {
                watch.slot.unlock();
            }
        }
        if (isWatching()) { // a map never shrinks, and clear() would take as long as the largest WATCH needed
            watched = new LinkedHashMap<>();
            versions = new LinkedHashMap<>();
        }
        resize(queuedBytes, 0);
        touched = false;
    }

    public int watchCount() {
        return watched.size() + versions.size();
    }

    public boolean isWatching() {
        return !watched.isEmpty() || !versions.isEmpty();
    }

    /** The slots that hold watched keys. */
    public List<Slot> watchedSlots() {
        return watched.keySet().stream().map(Watched::slot).distinct().toList();
    }

    /** The stored keys that the client watches. */
    public List<byte[]> watchedKeys() {
        return Stream.concat(watched.keySet().stream().map(Watched::key), versions.keySet().stream())
                .map(Key::bytes)
                .toList();
    }

    @Override
    public void keyTouched() {
        touched = true;
    }

    /**
     * Whether a watched key has changed or expired since WATCH. The answer stays valid while the watched slots are
     * locked.
     */
    public boolean isTouched(long nowMs) {
        if (touched) {
            return true;
        }
        for (Map.Entry<Watched, Boolean> watch : watched.entrySet()) {
            if (!watch.getValue() && hasExpired(watch.getKey(), nowMs)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasExpired(Watched watch, long nowMs) {
        Entry entry = watch.slot.find(watch.key.bytes());
        return entry != null && entry.isExpired(nowMs);
    }
}
