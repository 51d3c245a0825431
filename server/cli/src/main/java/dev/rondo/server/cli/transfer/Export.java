package dev.rondo.server.cli.transfer;

import dev.rondo.server.rdb.RdbFileWriter;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;
import redis.clients.jedis.exceptions.JedisException;

/**
 * {@code rondo export}: writes the keys and functions of a running server or cluster to an RDB file, with which
 * redis-server can start. The file gets its name when it is complete.
 */
public final class Export {
    private static final Remote.Names SOURCE = Remote.Names.of("--from");

    private Export() {}

    /** The subcommand and its options. */
    public static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create();
        spec.usageMessage()
                .description("Writes the keys and functions of a running cluster or server to an RDB file, with which"
                        + " redis-server can start. Each key is written as it is when its turn comes.");
        spec.mixinStandardHelpOptions(true);
        spec.addPositional(PositionalParamSpec.builder()
                .type(Path.class)
                .paramLabel("FILE")
                .index("0")
                .required(true)
                .description("the file to write; replaced if it exists")
                .build());
        SOURCE.addTo(spec);
        return spec;
    }

    /** Runs the export. Returns the exit code. */
    public static int run(ParseResult options, PrintStream out, PrintStream err) {
        Path path = options.matchedPositionalValue(0, Path.of(""));
        @Nullable Path unfinished = null;
        try {
            Remote source = SOURCE.read(options);
            long startNs = System.nanoTime();
            KeyCollector keys;
            long bytes;
            Path folder = path.toAbsolutePath().getParent();
            unfinished = Files.createTempFile(folder, path.getFileName() + ".", ".part"); // only its owner can read it
            try (FileChannel file = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
                RdbFileWriter writer = new RdbFileWriter(file);
                keys = new KeyCollector(source, writer);
                keys.collect();
                bytes = writer.finish();
            }
            Files.move(unfinished, path, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            out.printf(
                    Locale.ROOT,
                    "%d keys and %d function libraries are in %s, which has %d bytes, after %.1f s.%n",
                    keys.keys(),
                    keys.libraries(),
                    path,
                    bytes,
                    (System.nanoTime() - startNs) / 1e9);
            return 0;
        } catch (NoSuchFileException e) {
            err.println("rondo: there is no folder for " + path);
        } catch (IOException e) {
            err.println("rondo: " + path + " can't be written: " + e.getMessage());
        } catch (JedisException e) {
            err.println("rondo: " + Remote.reason(e));
        }
        delete(unfinished, err);
        return 1;
    }

    private static void delete(@Nullable Path unfinished, PrintStream err) {
        try {
            if (unfinished != null) {
                Files.deleteIfExists(unfinished);
            }
        } catch (IOException e) {
            err.println("rondo: " + unfinished + " can't be deleted: " + e.getMessage());
        }
    }
}
