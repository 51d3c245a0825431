package dev.rondo.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.jvm.Sizing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JvmFlagsTest {
    private static final long GB = 1L << 30;

    @TempDir
    Path root;

    private void write(String file, Object content) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), content + "\n");
    }

    @Test
    void theLimitOfAParentGroupCounts() throws IOException {
        write("proc/self/cgroup", "0::/cache.slice/rondo.service");
        write("sys/fs/cgroup/cache.slice/rondo.service/memory.max", "max");
        write("sys/fs/cgroup/cache.slice/memory.max", GB);
        assertEquals(GB, CgroupLimit.read(root));
    }

    @Test
    void aContainerOfVersionOneHasItsGroupAtTheMountPoint() throws IOException {
        write("proc/self/cgroup", "5:cpu:/\n4:memory:/docker/abc\n0::/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", GB);
        assertEquals(GB, CgroupLimit.read(root));
    }

    @Test
    void withoutControlGroupsThereIsNoLimit() {
        assertEquals(Long.MAX_VALUE, CgroupLimit.read(root));
    }

    @Test
    void theHeapLeavesRoomToRaiseMaxmemory() {
        assertEquals(Sizing.heapIn(16 * GB), JvmFlags.heapBytes(16 * GB, false, () -> GB));
    }

    @Test
    void referencesStayCompressedUnlessTheUserAsksForMoreData() {
        assertEquals(31 * GB, JvmFlags.heapBytes(64 * GB, false, () -> 0));
        assertEquals(31 * GB, JvmFlags.heapBytes(64 * GB, true, () -> 20 * GB));
        assertEquals(Sizing.heapIn(64 * GB), JvmFlags.heapBytes(64 * GB, false, () -> 30 * GB));
        assertEquals(Sizing.heapIn(64 * GB), JvmFlags.heapBytes(64 * GB, true, () -> 0));
    }
}
