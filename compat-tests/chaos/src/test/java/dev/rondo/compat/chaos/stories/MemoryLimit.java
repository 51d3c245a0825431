package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.server.jvm.Sizing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one node, as a container limits it: a new control group below that of the test. Where the machine does
 * not allow that, the node gets the heap of such a container, and only its peak size is checked.
 */
final class MemoryLimit implements AutoCloseable {
    private final long bytes;
    private final @Nullable Path group;

    MemoryLimit(long bytes) throws IOException {
        this.bytes = bytes;
        this.group = newGroup(bytes);
    }

    private static @Nullable Path newGroup(long bytes) throws IOException {
        List<String> groups = Files.readAllLines(Path.of("/proc/self/cgroup"));
        boolean isV1 = groups.stream().anyMatch(line -> line.contains(":memory:"));
        for (String line : groups) {
            String[] fields = line.split(":", 3);
            if (fields[1].equals(isV1 ? "memory" : "")) {
                Path child = Path.of("/sys/fs/cgroup", fields[1], fields[2], "rondo-" + UUID.randomUUID());
                try {
                    Path file = Files.createDirectory(child).resolve(isV1 ? "memory.limit_in_bytes" : "memory.max");
                    Files.writeString(file, Long.toString(bytes), StandardOpenOption.WRITE);
                    return child;
                } catch (IOException notAllowed) {
                    Files.deleteIfExists(child);
                }
            }
        }
        return null;
    }

    /** The start of a command line that runs the launcher within this limit. The directives follow. */
    List<String> commandLine() {
        if (group == null) {
            return RondoNodes.commandLineAsUsersDo(Long.toString(Sizing.heapIn(bytes)));
        }
        String enter = "echo $$ >\"$0/cgroup.procs\" && exec \"$@\"";
        return List.of("sh", "-c", enter, group.toString(), RondoNodes.launcher(), "server");
    }

    /** Fails if the node has ended, has run out of memory, or has ever been larger than the limit. */
    void assertHolds(ServerProcess node) {
        assertTrue(node.isAlive(), node::tail);
        assertFalse(node.output().matches("(?s).*OutOf\\w*MemoryError.*"), node::output);
        String peak = "%s: at most %d of %d MB, %s"
                .formatted(
                        node, node.peakResidentBytes() >> 20, bytes >> 20, group == null ? "watched" : "in a cgroup");
        System.out.println(peak);
        assertTrue(node.peakResidentBytes() <= bytes, peak);
    }

    /** Must be called after the node has ended. */
    @Override
    public void close() throws IOException {
        if (group != null) {
            Files.delete(group);
        }
    }
}
