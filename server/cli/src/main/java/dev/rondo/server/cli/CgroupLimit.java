package dev.rondo.server.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the memory limit of this process from its control groups, version 1 or 2. The JVM does so too. But it does
 * not tell whether there is a limit at all.
 */
final class CgroupLimit {
    private CgroupLimit() {}

    /**
     * Returns the lowest limit in bytes. Without a limit, the result exceeds the memory of any machine.
     *
     * @param root the root of the file system
     */
    static long read(Path root) {
        long bytes = Long.MAX_VALUE;
        Path mount = root.resolve("sys/fs/cgroup");
        for (String line : lines(root.resolve("proc/self/cgroup"))) {
            String[] fields = line.split(":", 3); // id, controllers, path
            if (fields[1].isEmpty()) {
                bytes = Math.min(bytes, lowest(mount, fields[2], "memory.max"));
            } else if (fields[1].equals("memory")) {
                bytes = Math.min(bytes, lowest(mount.resolve("memory"), fields[2], "memory.limit_in_bytes"));
            }
        }
        return bytes;
    }

    /** A container can have its own group at the mount point. Then the folders of the path don't exist. */
    private static long lowest(Path mount, String group, String file) {
        long bytes = Long.MAX_VALUE;
        for (Path at = mount.resolve(group.substring(1)); at != null && at.startsWith(mount); at = at.getParent()) {
            for (String limit : lines(at.resolve(file))) {
                if (limit.matches("\\d{1,18}")) { // "max" and longer numbers mean no limit
                    bytes = Math.min(bytes, Long.parseLong(limit));
                }
            }
        }
        return bytes;
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            return List.of(); // another operating system, or a group without this controller
        }
    }
}
