package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.encoding.FilterDefaults;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.resp.Ascii;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The numbered databases of a node. In a sharded cluster, all of them share one {@link Keyspace}; see {@link
 * StoredKey}. Otherwise each gets its own when it is first selected. Thread-safe.
 */
public final class Databases {
    private static final int MAX_LOGGED_BYTES = 1000;

    private final AtomicReferenceArray<@Nullable Keyspace> keyspaces;
    private final Slot.Role roleOfNewSlots;
    private final DataTypes types;
    private final boolean isSharded;
    private final TrackingTable tracking;
    private final NodeMemory memory;
    private final AtomicInteger flushes = new AtomicInteger();
    private volatile List<Keyspace> existing;
    private volatile Limits limits = Limits.DEFAULT;
    private volatile long maxRequestBytes = Long.MAX_VALUE;
    private volatile FilterDefaults filterDefaults = FilterDefaults.DEFAULT;
    private volatile GroupRole groupRole = GroupRole.NONE;
    private volatile boolean isReplaying;
    private volatile String source = "";
    private volatile @Nullable LongPredicate isAgreed; // null if the clock of this node decides alone
    private volatile boolean isImporting;
    private volatile BooleanSupplier hidesKeys = () -> false;

    /**
     * Creates database 0.
     *
     * @param count number of databases that clients can select
     * @param roleOfNewSlots PRIMARY on a plain server; ABSENT in a cluster, where the slot table assigns the roles
     */
    public Databases(NodeRuntime runtime, int count, Slot.Role roleOfNewSlots, DataTypes types) {
        this(runtime, count, roleOfNewSlots, types, false);
    }

    /**
     * Creates the databases of a node in a sharded cluster.
     *
     * @param count limits only the clients of this node. The slots take the keys of any database from other nodes
     */
    public static Databases sharded(NodeRuntime runtime, int count, DataTypes types) {
        return new Databases(runtime, count, Slot.Role.ABSENT, types, true);
    }

    private Databases(NodeRuntime runtime, int count, Slot.Role roleOfNewSlots, DataTypes types, boolean isSharded) {
        this.tracking = new TrackingTable(runtime);
        this.memory = new NodeMemory(runtime);
        this.isSharded = isSharded;
        this.keyspaces = new AtomicReferenceArray<>(count);
        this.roleOfNewSlots = roleOfNewSlots;
        this.types = types;
        Keyspace first = create(0);
        this.existing = List.of(first);
        keyspaces.set(0, first);
        memory.allocator().slabs().moveWith(new RecordMover(memory.allocator().slabs(), this::existing));
    }

    /** Lets keys and hash fields expire only at times that the cluster agrees on. */
    public void expireOnlyAt(LongPredicate agreedTimes) {
        isAgreed = agreedTimes;
    }

    /** The time to compare with expiries: {@code nowMs}, or 0 if it may be wrong, so that nothing has expired. */
    public long expiryTimeMs(long nowMs) {
        LongPredicate rule = isAgreed;
        return rule == null || rule.test(nowMs) ? nowMs : 0;
    }

    /** Whether import-mode is on. Another server then decides which keys expire, and sends their deletions. */
    public boolean isImporting() {
        return isImporting;
    }

    public void importing(boolean yes) {
        isImporting = yes;
    }

    /** Keeps the names of keys out of the log while the condition holds (hide-user-data-from-log). */
    public void hideKeysWhile(BooleanSupplier condition) {
        hidesKeys = condition;
    }

    /** The name of a key as the log may show it. */
    public String forLog(byte[] key) {
        return hidesKeys.getAsBoolean() ? "(redacted)" : Ascii.quoted(key, MAX_LOGGED_BYTES);
    }

    /** Whether expired keys stay, hidden, until a write removes them. */
    public boolean keepsExpired() {
        return isImporting || isReadOnly();
    }

    private Keyspace create(int number) {
        if (number != 0 && roleOfNewSlots != Slot.Role.PRIMARY) {
            throw new IllegalStateException("a cluster uses no database " + number);
        }
        Keyspace keyspace = new Keyspace(number, types, tracking, memory);
        for (int i = 0; i < KeySlot.SLOTS; i++) {
            Slot slot = keyspace.slot(i);
            slot.lock();
            slot.become(roleOfNewSlots, roleOfNewSlots == Slot.Role.PRIMARY);
            slot.unlock();
        }
        return keyspace;
    }

    public GroupRole groupRole() {
        return groupRole;
    }

    public void groupRole(GroupRole role) {
        groupRole = role;
    }

    /** Whether this node belongs to a replicated server and is not its primary. It must not change keys by itself. */
    public boolean isReplica() {
        GroupRole role = groupRole;
        return role == GroupRole.REPLICA || role == GroupRole.LOADING;
    }

    /** Whether the keys come from a checkpoint, and still lack the log after it. They can then be of any age. */
    public boolean isReplaying() {
        return isReplaying;
    }

    public void replaying(boolean yes) {
        isReplaying = yes;
    }

    /** The Redis server that the keys follow, with the position in its stream; empty if there is none. */
    public String source() {
        return source;
    }

    public void source(String newSource) {
        source = newSource;
    }

    /** Whether the keys follow a Redis server. */
    public boolean isReplicaOfSource() {
        return !source.isEmpty();
    }

    /** Whether the keys are only a part of those of the source. */
    public boolean isInFullSync() {
        return source.startsWith("LOADING ");
    }

    /** Whether all changes come from another server. Then clients can't write, and no key expires or is evicted. */
    public boolean isReadOnly() {
        return isReplica() || isReplicaOfSource();
    }

    /** The types that keys can have. */
    public DataTypes types() {
        return types;
    }

    /** Maximum sizes for the compact encodings of collections. */
    public Limits limits() {
        return limits;
    }

    /** Sets the limits for future writes. */
    public void limits(Limits newLimits) {
        limits = newLimits;
    }

    /** The largest write that the commit mode takes. The limits for effects follow from it. */
    public long maxRequestBytes() {
        return maxRequestBytes;
    }

    public void maxRequestBytes(long bytes) {
        maxRequestBytes = bytes;
    }

    public FilterDefaults filterDefaults() {
        return filterDefaults;
    }

    public void filterDefaults(FilterDefaults newDefaults) {
        filterDefaults = newDefaults;
    }

    /** The state of client-side caching that all slots share. */
    public TrackingTable tracking() {
        return tracking;
    }

    /** The memory of the node. */
    public NodeMemory memory() {
        return memory;
    }

    public int count() {
        return keyspaces.length();
    }

    /** Whether all databases share one keyspace. */
    public boolean isSharded() {
        return isSharded;
    }

    /** Whether clients may use a database. */
    public boolean isSelectable(long number) {
        return number >= 0 && number < count();
    }

    /** The number of databases that can take keys from files and from other nodes. */
    public int capacity() {
        return isSharded ? StoredKey.MAX_DATABASES : count();
    }

    /** The databases that may have keys, in ascending order. */
    public List<Database> used() {
        return existing.stream().flatMap(each -> each.databases().stream()).toList();
    }

    /** The keyspace that has database {@code number}, created on first use. */
    public Keyspace get(int number) {
        Keyspace present = keyspaces.get(isSharded ? 0 : number);
        if (present != null) {
            return present;
        }
        synchronized (this) {
            if (keyspaces.get(number) == null) {
                Keyspace created = create(number);
                existing = Stream.concat(existing.stream(), Stream.of(created))
                        .sorted(Comparator.comparingInt(Keyspace::database))
                        .toList();
                keyspaces.set(number, created); // last, so that nobody writes to a database that the list lacks
            }
            return keyspaces.get(number);
        }
    }

    /** Called after a client has removed all keys. */
    public void countFlush() {
        flushes.incrementAndGet();
    }

    /** How often clients have removed all keys. */
    public int flushes() {
        return flushes.get();
    }

    /** Calls {@code action} with all databases, and lets nobody create another one until it returns. */
    public synchronized void withAll(Consumer<List<Keyspace>> action) {
        action.accept(existing());
    }

    /** The keyspaces that were created so far, in ascending order. The list never changes. */
    public List<Keyspace> existing() {
        return existing;
    }

    public NodeRuntime runtime() {
        return memory.runtime();
    }
}
