package dev.rondo.server.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.backup.BackupSourceStatus;
import dev.rondo.server.backup.store.SlotRanges;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class DemandTest {
    private static BackupSourceStatus withDiskRoom(long bytes) {
        BitSet all = SlotRanges.all();
        return new BackupSourceStatus("", "run", List.of(), false, all, all, 1, 0, 0, Long.MAX_VALUE, bytes, 0);
    }

    @Test
    void keysThatFitIntoMemoryMustAlsoFitOnTheDisk() throws IOException {
        Demand demand = new Demand("backup");
        demand.key(new byte[1], new byte[1000], -1);

        demand.checkRoom("node", withDiskRoom(2000));
        IOException refusal = assertThrows(IOException.class, () -> demand.checkRoom("node", withDiskRoom(999)));
        assertTrue(refusal.getMessage().startsWith("the disk of node is too small"));
    }
}
