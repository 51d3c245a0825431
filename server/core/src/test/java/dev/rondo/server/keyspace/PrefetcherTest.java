package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.resp.Ascii;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PrefetcherTest {
    private final Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, DataTypes.STRINGS_ONLY);
    private final Prefetcher prefetcher = new Prefetcher();

    private static byte[][] request(String... words) {
        byte[][] request = new byte[words.length][];
        for (int i = 0; i < words.length; i++) {
            request[i] = Ascii.bytes(words[i]);
        }
        return request;
    }

    private void add(byte[] key, Object value) {
        Slot slot = keyspace.slotOf(key);
        slot.lock();
        slot.become(Slot.Role.PRIMARY, true);
        slot.add(key, value);
        slot.unlock();
    }

    /** Whether what the prefetcher sees depends on the value of the key. */
    private boolean readsValueOf(String key) {
        Slot slot = keyspace.slotOf(Ascii.bytes(key));
        Set<Integer> seen = new HashSet<>();
        for (String value : List.of("aaaaa", "bbbbb")) {
            slot.lock();
            slot.setValue(slot.find(Ascii.bytes(key)), Ascii.bytes(value));
            slot.unlock();
            Prefetcher fresh = new Prefetcher();
            fresh.fetch(keyspace, List.<byte[][]>of(request("GET", key)));
            seen.add(fresh.seen());
        }
        return seen.size() > 1;
    }

    @Test
    void itReadsTheValuesOfKeysThatAreThere() {
        List<String> keys = List.of("{k}1", "{k}2", "{k}3", "{k}4"); // in one small table, so collisions are likely
        keys.forEach(key -> add(Ascii.bytes(key), 1L));
        keys.forEach(key -> assertTrue(readsValueOf(key), key));
    }

    @Test
    void itTakesRequestsOfAnyKindAndNumber() {
        byte[] key = Ascii.bytes("set");
        add(key, 17L);
        byte[][][] requests = new byte[100][][];
        for (int i = 0; i < requests.length; i++) {
            requests[i] = i % 3 == 0 ? request("PING") : i % 3 == 1 ? request("GET", "set") : request("GET", "");
        }
        prefetcher.fetch(keyspace, List.of(requests));
        assertEquals(1, keyspace.slotOf(key).size());
    }

    /** Its lock means that somebody is about to change it. */
    @Test
    void itLeavesALockedSlotAlone() {
        byte[] key = Ascii.bytes("key");
        Slot slot = keyspace.slotOf(key);
        add(key, Ascii.bytes("value"));
        slot.lock();
        assertFalse(readsValueOf("key"));
        slot.unlock();
    }

    @Test
    void itKnowsTheSlotsAndHashesOfTheKeysInTheOrderOfTheirRequests() {
        byte[][][] requests = {request("GET", "a"), request("PING"), request("MGET", "b", "c"), request("GET", "d")};
        prefetcher.fetch(keyspace, List.of(requests));
        for (byte[] key : new byte[][] {requests[0][1], requests[3][1]}) {
            int place = prefetcher.placeOf(key);
            assertEquals(KeySlot.of(key), prefetcher.slotAt(place));
            assertEquals(HashTable.hash(key), prefetcher.hashAt(place));
        }
        assertEquals(Prefetcher.NOWHERE, prefetcher.placeOf(Ascii.bytes("e")));
    }
}
