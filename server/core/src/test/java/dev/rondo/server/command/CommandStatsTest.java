package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class CommandStatsTest {
    private final CommandStats stats = new CommandStats(1);

    @Test
    void threadsThatComeAndGoShareOneShardAndKeepTheirCounts() throws InterruptedException {
        stats.borrowShard().processed++; // this thread lives on, so nobody else may get its shard
        for (int i = 0; i < 10; i++) {
            Thread thread = new Thread(() -> stats.borrowShard().processed++);
            thread.start();
            thread.join();
        }
        assertEquals(List.of(2L, 11L), List.of(stats.sum(shard -> 1), stats.sum(shard -> shard.processed)));
    }
}
