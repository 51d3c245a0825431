package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** {@code ./rondo bench raft} on a machine without etcd. */
@Tag("soak")
class RaftBenchIT {
    @Test
    void withoutEtcdItSaysSoAndMeasuresRondo() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        RaftBench bench = new RaftBench(new PrintStream(output, true, StandardCharsets.UTF_8));

        int exitCode = new CommandLine(bench)
                .execute("--rounds", "1", "--seconds", "0.1", "--warm-up", "0", "--etcd", "/no/such/etcd");

        assertEquals(0, exitCode);
        List<String> lines = output.toString(StandardCharsets.UTF_8).lines().toList();
        assertTrue(
                lines.contains("/no/such/etcd can't be run, so only Rondo is measured. Install etcd (Debian, Ubuntu:"
                        + " apt-get install etcd-server), or name its program with --etcd."),
                lines::toString);
        List<String> rows =
                lines.stream().filter(line -> line.contains("| Rondo |")).toList();
        assertEquals(2, rows.size(), lines::toString);
        assertTrue(rows.get(0).matches("\\| SET \\| Rondo \\| [0-9,]+ \\|.*"), rows::toString);
        assertTrue(rows.get(1).matches("\\| GET \\| Rondo \\| [0-9,]+ \\|.*"), rows::toString);
    }
}
