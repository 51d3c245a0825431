package dev.rondo.server.persistence.aof.file;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Logs as tests see them: each unit is a text such as {@code 0:SET a 1|0:SET b 2}. */
final class Logs {
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    static final long PERIOD_NS = 2_000_000;
    private static final long MAX_UNWRITTEN = 1 << 20;

    private Logs() {}

    static byte[][] command(String words) {
        return Arrays.stream(words.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
    }

    static AofWriter writer(AofFile file, FsyncPolicy policy) throws IOException {
        return AofWriter.start(NodeRuntime.system(), file, policy, MAX_UNWRITTEN, PERIOD_NS, () -> {});
    }

    /** Appends the commands as one unit. */
    static long append(AofWriter writer, int database, String... commands) {
        return writer.append(database, commands.length, i -> command(commands[i]));
    }

    static String text(List<AofCommand> unit) {
        return unit.stream()
                .map(each -> each.database() + ":"
                        + Arrays.stream(each.arguments()).map(Ascii::string).collect(Collectors.joining(" ")))
                .collect(Collectors.joining("|"));
    }

    /** Reads a complete file. */
    static List<String> read(Path file) throws IOException {
        List<String> units = new ArrayList<>();
        AofEnd end = AofReader.read(file, unit -> units.add(text(unit)));
        if (end.isTorn()) {
            throw new AssertionError(end);
        }
        return units;
    }

    static List<String> read(Path folder, byte[] content) throws IOException {
        return read(Files.write(folder.resolve("log"), content));
    }
}
