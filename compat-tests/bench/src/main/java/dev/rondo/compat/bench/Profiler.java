package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Samples the stacks of running nodes with async-profiler. Unlike Flight Recorder, it also sees the time in system
 * calls, in the compiler and in the collector. Linux only.
 *
 * @see <a href="https://github.com/async-profiler/async-profiler">async-profiler</a>
 */
final class Profiler {
    /** What is sampled. */
    enum Event {
        TIME("event=cpu,interval=1ms"),
        ALLOCATION("event=alloc,interval=128k");

        private final String options;

        Event(String options) {
            this.options = options;
        }
    }

    private final List<ServerProcess> nodes;
    private final Path folder;
    private final Path library;

    /** @param folder gets the stacks */
    Profiler(List<ServerProcess> nodes, Path folder) throws IOException {
        this.nodes = nodes;
        this.folder = Files.createDirectories(folder).toAbsolutePath();
        this.library = nodes.get(0).folder().resolve("libasyncProfiler.so").toAbsolutePath();
        String platform = "aarch64".equals(System.getProperty("os.arch")) ? "linux-arm64" : "linux-x64";
        try (InputStream packed = Profiler.class.getResourceAsStream("/" + platform + "/libasyncProfiler.so")) {
            if (packed == null) {
                throw new IOException("async-profiler is not on the class path");
            }
            Files.copy(packed, library, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    void start(Event event) {
        nodes.forEach(node -> tell(node, "start,threads," + event.options));
    }

    /**
     * Ends the sampling, and leaves the stacks of each node in a file, in the collapsed form that tools for flame
     * graphs read.
     *
     * @param name the beginning of the names of the files
     * @return the nanoseconds or bytes of each stage, of all nodes together
     */
    Map<Stage, Long> stop(String name) throws IOException {
        Map<Stage, Long> sums = new EnumMap<>(Stage.class);
        for (int i = 0; i < nodes.size(); i++) {
            Path written = nodes.get(i).folder().resolve("stacks.txt").toAbsolutePath();
            tell(nodes.get(i), "stop,collapsed,total,file=" + written);
            Path kept = folder.resolve(name + "-node" + (i + 1) + ".txt");
            Files.move(written, kept, StandardCopyOption.REPLACE_EXISTING);
            Files.readAllLines(kept).forEach(line -> add(line, sums));
        }
        return sums;
    }

    /** Adds a line like {@code [thread];outer;inner 1000}. */
    static void add(String line, Map<Stage, Long> sums) {
        int space = line.lastIndexOf(' ');
        Stage stage = Stage.of(List.of(line.substring(0, space).split(";", -1)));
        sums.merge(stage, Long.parseLong(line.substring(space + 1)), Long::sum);
    }

    private void tell(ServerProcess node, String command) {
        String answer = Jcmd.run(node, "JVMTI.agent_load", library.toString(), '"' + command + '"');
        if (!answer.contains("return code: 0")) {
            throw new IllegalStateException("async-profiler refuses '" + command + "': " + answer + node.tail());
        }
    }
}
