package dev.rondo.server.bootstrap.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SoftHeapLimitTest {
    private static final long GB = 1L << 30;
    private static final long LEAST = 640L << 20;

    private final HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final String before = present();

    private String present() {
        return options.getVMOption("SoftMaxHeapSize").getValue();
    }

    @AfterEach
    void restore() {
        if (!present().equals(before)) { // once it is set, the option counts as the user's
            options.setVMOption("SoftMaxHeapSize", before);
        }
    }

    @Test
    void itFollowsTheDataUpToTheHeapsSize() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        SoftHeapLimit limit = new SoftHeapLimit();
        limit.follow(0, 0);
        assertEquals(Math.min(heapBytes, LEAST + heapBytes / 16), Long.parseLong(present()));
        limit.follow(heapBytes, 0);
        assertEquals(heapBytes, Long.parseLong(present()));
    }

    /** Otherwise the collector runs all the time when the Raft logs have filled the room for an empty node. */
    @Test
    void muchMemoryBesidesTheDataCountsToo() {
        assertEquals(LEAST, SoftHeapLimit.wantedBytes(0, GB / 10));
        assertEquals(3 * GB, SoftHeapLimit.wantedBytes(0, GB));
        assertEquals(9 * GB, SoftHeapLimit.wantedBytes(2 * GB, GB));
    }
}
