package dev.rondo.compat.bench;

import dev.rondo.compat.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/** The processor time of each thread of a server, as Linux counts it. Immutable. */
final class ThreadTimes {
    /** Linux keeps only the first 15 characters of the name. */
    private record Task(String id, String name) {}

    private final Map<Task, Long> nanoseconds;

    private ThreadTimes(Map<Task, Long> nanoseconds) {
        this.nanoseconds = nanoseconds;
    }

    /** The times since the start of each thread. */
    static ThreadTimes of(ServerProcess server) {
        Map<Task, Long> times = new HashMap<>();
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc/" + server.pid() + "/task"))) {
            for (Path task : tasks) {
                read(task, times);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ThreadTimes(times);
    }

    private static void read(Path task, Map<Task, Long> times) throws IOException {
        try {
            String name = Files.readString(task.resolve("comm"));
            String running = Files.readString(task.resolve("schedstat")).split(" ", 2)[0];
            times.put(new Task(task.getFileName().toString(), name), Long.parseLong(running));
        } catch (IOException e) {
            if (Files.exists(task)) { // otherwise the thread has just ended
                throw e;
            }
        }
    }

    /** The times since an earlier reading. Threads that have ended are missing. */
    ThreadTimes since(ThreadTimes earlier) {
        Map<Task, Long> times = new HashMap<>(nanoseconds);
        times.replaceAll((task, ns) -> ns - earlier.nanoseconds.getOrDefault(task, 0L));
        return new ThreadTimes(times);
    }

    /** Returns the time of each thread with this prefix in its name, in nanoseconds. */
    LongStream named(String prefix) {
        return nanoseconds.entrySet().stream()
                .filter(each -> each.getKey().name.startsWith(prefix))
                .mapToLong(Map.Entry::getValue);
    }
}
