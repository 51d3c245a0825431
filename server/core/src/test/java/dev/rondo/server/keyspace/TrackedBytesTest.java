package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TrackedBytesTest {
    private final TrackingTable table = new TrackingTable(NodeRuntime.system(), 10_000);
    private final TrackedKeys tracked = new TrackedKeys(table);
    private final List<byte[]> invalidated = new ArrayList<>();
    private final KeyTracker reader = new KeyTracker() {
        @Override
        public void changed(byte[] key, @Nullable Object by) {}

        @Override
        public void flushed(@Nullable Object by) {}

        @Override
        public void untracked(List<byte[]> keys) {
            invalidated.addAll(keys);
        }
    };

    @Test
    void keysBeyondTheLimitAreInvalidatedAtOnce() {
        for (int i = 0; i < 10; i++) {
            tracked.add(new byte[4000 + i], reader);
        }
        assertEquals(4, table.keys());
        assertEquals(6, invalidated.size());
        tracked.evict(10);
        assertEquals(2, table.keys());
        assertEquals(8, invalidated.size());
    }

    @Test
    void changedAndDetachedKeysGiveTheirBytesBack() {
        tracked.add(new byte[15_000], reader);
        tracked.changed(new byte[15_000], null);
        assertFalse(table.isOverfull());
        tracked.add(new byte[15_000], reader);
        assertTrue(table.isOverfull());
        tracked.detached();
        assertFalse(table.isOverfull());
    }
}
