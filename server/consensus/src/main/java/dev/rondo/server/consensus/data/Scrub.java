package dev.rondo.server.consensus.data;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.replication.digest.SlotDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the keys that differ between the nodes although no effect has failed. The primary appends the digests of some
 * keys to the log, under the locks of their slots. A replica compares them with its own keys at that place in the log.
 * A pass goes through all databases. The next one begins only after a write, so an idle server rests.
 *
 * <p>The methods run one at a time, and {@link #step} between scripts. Any thread may call {@link #isDue}.
 */
final class Scrub {
    // The limits of one step. It holds its locks for about a millisecond.
    private static final int MAX_SLOTS = 1024;
    private static final int MAX_KEYS = 1000;
    private static final int MAX_HASHED_BYTES = 1 << 20;
    private static final int MAX_NAME_BYTES = 64 << 10;

    private static final Logger logger = LoggerFactory.getLogger(Scrub.class);

    private final GroupKeys keys;
    private final Databases databases;
    private final GroupLog log;
    private final SuspectKeys suspects;

    // As the primary.
    private volatile int database;
    private volatile int nextSlot;
    private volatile long cursor; // in that slot
    private volatile long restingOffset; // the offset of the log, if it has only digests since the pass began
    private final LongAdder passes = new LongAdder();

    /**
     * A replica's search of a slot for keys that the primary lacks.
     *
     * @param triesLarge whether it has tried all small keys in vain. A wrong guess at a large key costs much
     */
    private record Search(long cursor, boolean triesLarge) {}

    private final Map<Slot, Search> searches = new HashMap<>();

    Scrub(GroupKeys keys, GroupLog log, SuspectKeys suspects) {
        this.keys = keys;
        this.databases = keys.databases();
        this.nextSlot = keys.firstSlot();
        this.log = log;
        this.suspects = suspects;
    }

    /** The passes that this node has ended as the primary. */
    long passes() {
        return passes.sum();
    }

    // ---- the primary ----

    boolean isDue() {
        return !isAtStart() || log.offset() != restingOffset;
    }

    private boolean isAtStart() {
        return database == 0 && nextSlot == keys.firstSlot() && cursor == 0;
    }

    /** Appends the next digests, unless a script is changing their slots. */
    void step(LeaderTerm term) {

        List<Slot> slots = nextSlots();
        SlotLocks locks = new SlotLocks();
        slots.forEach(locks::add);
        locks.lock();
        try {
            if (slots.stream().anyMatch(Slot::isHalfDone)) {
                return;
            }
            restingOffset = (isAtStart() ? log.offset() : restingOffset) + 1;
            log.append(term, list(slots).encode());
        } finally {
            locks.unlock();
        }
        if (nextSlot == keys.endSlot()) {
            nextSlot = keys.firstSlot();
            database = databases.existing().stream()
                    .mapToInt(Keyspace::database)
                    .filter(number -> number > database)
                    .findFirst()
                    .orElse(0);
            passes.add(database == 0 ? 1 : 0);
        }
    }

    /** Slots that fit in one step together, or a single larger one. */
    private List<Slot> nextSlots() {
        List<Slot> all = databases.get(database).slots();
        int end = nextSlot;
        for (long count = 0, bytes = 0; end < Math.min(keys.endSlot(), nextSlot + MAX_SLOTS); end++) {
            count += all.get(end).size();
            bytes += all.get(end).bytes();
            if (count >= MAX_KEYS || bytes >= MAX_HASHED_BYTES) {
                break;
            }
        }
        return all.subList(nextSlot, Math.max(end, nextSlot + 1));
    }

    private LogRecord.Digests list(List<Slot> slots) {
        Listing listing = new Listing();
        List<Integer> sizes = new ArrayList<>();
        for (int i = 0; i < slots.size() && listing.hasRoom(); i++) {
            sizes.add(slots.get(i).size());
            long next = cursor;
            do {
                next = slots.get(i).scan(next, listing::add);
            } while (next != 0 && listing.hasRoom());
            cursor = next;
            nextSlot = slots.get(i).index() + (next == 0 ? 1 : 0);
        }
        return new LogRecord.Digests(database, slots.get(0).index(), sizes, listing.keys);
    }

    private final class Listing {
        private final List<LogRecord.KeyDigest> keys = new ArrayList<>();
        private long hashedBytes;
        private long nameBytes;

        boolean hasRoom() {
            return keys.size() < MAX_KEYS && hashedBytes < MAX_HASHED_BYTES && nameBytes < MAX_NAME_BYTES;
        }

        void add(Entry entry) {
            byte[] key = entry.key();
            long bytes = bytesOf(entry);
            boolean hasContent = bytes <= MAX_HASHED_BYTES;
            nameBytes += key.length;
            if (key.length <= MAX_NAME_BYTES) {
                keys.add(new LogRecord.KeyDigest(key, hasContent, digestOf(entry, hasContent)));
                hashedBytes += hasContent ? bytes : 0;
            }
        }
    }

    private static long bytesOf(Entry entry) {
        return entry.unpacked() instanceof Value value ? value.accountedBytes() : Footprint.of(entry);
    }

    /** Without the content, it covers type, length and expiry. Hashing a large value would stall clients. */
    private long digestOf(Entry entry, boolean hasContent) {
        Object value = entry.value();
        long length = value instanceof Value collection ? collection.size() : StringValue.length(value);
        long ofValue = length << Integer.SIZE ^ entry.type().redisName().hashCode();
        try {
            ofValue = hasContent ? SlotDigest.hashOf(value) : ofValue;
        } catch (RuntimeException e) { // the pass must get past this key
            logger.error("The scrub can't read the key {}", databases.forLog(entry.name()), e);
        }
        return ofValue * 0x9e3779b97f4a7c15L + entry.expireAtMs();
    }

    // ---- a replica ----

    void compare(LogRecord.Digests digests) {
        Keyspace keyspace = databases.get(digests.keyspace());
        Map<Integer, List<LogRecord.KeyDigest>> bySlot =
                digests.keys().stream().collect(Collectors.groupingBy(key -> StoredKey.slotOf(key.key())));
        for (int i = 0; i < digests.slotSizes().size(); i++) {
            Slot slot = keyspace.slot(digests.firstSlot() + i);
            slot.lock();
            try {
                if (log.isClean() && !slot.isOccupied()) { // a request can end after its term, outside the log
                    compare(slot, digests.slotSizes().get(i), bySlot.getOrDefault(slot.index(), List.of()));
                }
            } finally {
                slot.unlock();
            }
        }
    }

    private void compare(Slot slot, int size, List<LogRecord.KeyDigest> listed) {
        int missing = 0;
        for (LogRecord.KeyDigest key : listed) {
            Entry entry = slot.find(key.key());
            missing += entry == null ? 1 : 0;
            if (entry == null || digestOf(entry, key.hasContent()) != key.digest()) {
                suspects.differs(StoredKey.nameOf(key.key()));
            }
        }
        if (slot.size() + missing > size) {
            findSurplus(slot, listed, listed.size() == size);
        } else {
            searches.remove(slot);
        }
    }

    /** Suspects some keys that the primary has not listed. In a large slot, most of them turn out to be right. */
    private void findSurplus(Slot slot, List<LogRecord.KeyDigest> listed, boolean isWholeSlot) {
        Set<Key> known = listed.stream().map(key -> new Key(key.key())).collect(Collectors.toSet());
        List<byte[]> found = new ArrayList<>();
        if (!isWholeSlot && !searches.containsKey(slot)) {
            suspects.hasSurplus(slot);
        }
        Search search = searches.getOrDefault(slot, new Search(0, false));
        long next = search.cursor;
        do {
            next = slot.scan(next, entry -> {
                if (isWholeSlot || search.triesLarge || bytesOf(entry) <= Quarantine.MAX_KEPT_BYTES) {
                    found.add(entry.key());
                }
            });
        } while (next != 0 && found.size() < 2 * MAX_KEYS);
        searches.put(slot, new Search(next, search.triesLarge || next == 0));
        found.removeIf(key -> known.contains(new Key(key)));
        found.stream().map(StoredKey::nameOf).forEach(isWholeSlot ? suspects::differs : suspects::mayDiffer);
    }
}
