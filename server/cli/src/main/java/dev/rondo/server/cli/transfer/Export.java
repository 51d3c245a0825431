package dev.rondo.server.cli.transfer;

import dev.rondo.server.backup.Backup;
import dev.rondo.server.backup.ClusterLinks;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.file.FileErrors;
import dev.rondo.server.file.Folders;
import dev.rondo.server.persistence.snapshot.SnapshotWriter;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFileWriter;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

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
                        + " redis-server can start. Each slot is from one moment.");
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
    public static int run(ParseResult options, PrintStream out, PrintStream err) throws InterruptedException {
        Path path = options.matchedPositionalValue(0, Path.of(""));
        try (ClusterLinks links = SOURCE.read(options).links()) {
            Path scratch = Files.createTempDirectory(path.toAbsolutePath().getParent(), path.getFileName() + ".");
            try {
                export(links, scratch, path, out, err);
            } finally {
                delete(scratch);
            }
            return 0;
        } catch (NoSuchFileException e) {
            err.println("rondo: there is no folder for " + path);
        } catch (IOException e) {
            err.println("rondo: " + path + " was not written: " + FileErrors.reason(e));
        }
        return 1;
    }

    /** Takes a backup, so that the nodes need not wait for one another, and merges its files. */
    private static void export(ClusterLinks links, Path scratch, Path path, PrintStream out, PrintStream err)
            throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        Path unfinished = Files.createTempFile(scratch, "merged", ".rdb"); // only its owner can read it
        try (BackupStore store = BackupStore.open("", scratch);
                FileChannel file = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
            StoredBackup backup;
            try (ProgressBar bar = new ProgressBar("Reading", err)) {
                backup = new Backup(links, store, "parts", bar).take(Backup.PATIENCE);
            }
            Merger merger = new Merger(new RdbFileWriter(file));
            SnapshotWriter.writeFacts(merger.writer, backup.manifest().time().toEpochMilli());
            try (ProgressBar bar = new ProgressBar("Merging", err)) {
                backup.read(AllTypes.TYPES, merger, bar);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
            long bytes = merger.writer.finish();
            Files.move(unfinished, path, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            Folders.forceParentOf(path);
            out.printf(
                    Locale.ROOT,
                    "%d keys and %d function libraries are in %s, which has %d bytes, after %.1f s.%n",
                    backup.manifest().keys(),
                    merger.libraries,
                    path,
                    bytes,
                    (System.nanoTime() - startNs) / 1e9);
        }
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static final class Merger implements RdbFileReader.Visitor {
        final RdbFileWriter writer;
        int libraries;

        Merger(RdbFileWriter writer) {
            this.writer = writer;
        }

        @Override
        public void function(byte[] code) {
            writer.function(code);
            libraries++;
        }

        @Override
        public void database(int number) {
            writer.database(number, 0, 0);
        }

        @Override
        public void key(byte[] key, Object value, long expireAtMs) {
            try {
                writer.key(key, expireAtMs, DumpPayload.of(value));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
