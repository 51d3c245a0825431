package dev.rondo.server.cli.transfer;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.Backup;
import dev.rondo.server.backup.ClusterLinks;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.file.FileErrors;
import dev.rondo.server.file.Folders;
import dev.rondo.server.persistence.snapshot.SnapshotWriter;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.rdb.RdbValue;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.rdb.UnloadableValueException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.stream.StreamValue;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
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
        spec.addOption(OptionSpec.builder("--for")
                .type(String.class)
                .paramLabel("SERVER")
                .description("the server that will load the file: " + dialects() + ". The default is rondo")
                .build());
        spec.addOption(OptionSpec.builder("--skip-unsupported")
                .type(boolean.class)
                .description("leave out the keys and libraries that this server can't load")
                .build());
        spec.addOption(OptionSpec.builder("--skip-modules")
                .type(boolean.class)
                .description("leave out JSON and filters, for a server that lacks their modules")
                .build());
        return spec;
    }

    private static String dialects() {
        return Stream.of(Dialect.values()).map(Dialect::label).collect(Collectors.joining(", "));
    }

    /** What the file may contain. */
    private record Choice(Dialect dialect, boolean skipsUnsupported, boolean skipsModules) {
        static Choice of(ParseResult options) throws IOException {
            String label = options.matchedOptionValue("--for", Dialect.RONDO.label());
            Dialect dialect = Stream.of(Dialect.values())
                    .filter(each -> each.label().equals(label))
                    .findAny()
                    .orElseThrow(() -> new IOException("--for takes one of " + dialects()));
            return new Choice(
                    dialect,
                    options.hasMatchedOption("--skip-unsupported"),
                    options.hasMatchedOption("--skip-modules"));
        }
    }

    /** Runs the export. Returns the exit code. */
    public static int run(ParseResult options, PrintStream out, PrintStream err) throws InterruptedException {
        Path path = options.matchedPositionalValue(0, Path.of(""));
        try (ClusterLinks links = SOURCE.read(options).links()) {
            Path scratch = Files.createTempDirectory(path.toAbsolutePath().getParent(), path.getFileName() + ".");
            try {
                export(links, Choice.of(options), scratch, path, out, err);
            } finally {
                Folders.delete(scratch);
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
    private static void export(
            ClusterLinks links, Choice choice, Path scratch, Path path, PrintStream out, PrintStream err)
            throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        Path unfinished = Files.createTempFile(scratch, "merged", ".rdb"); // only its owner can read it
        try (BackupStore store = BackupStore.open("", scratch);
                FileChannel file = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
            StoredBackup backup;
            try (ProgressBar bar = new ProgressBar("Reading", err)) {
                backup = new Backup(NodeRuntime.system(), links, store, "parts", bar).takeKeys(Backup.TIMEOUT);
            }
            RdbFileWriter writer = new RdbFileWriter(file, RdbWriter.VERSION, choice.dialect);
            Merger merger = new Merger(writer, choice);
            SnapshotWriter.writeFacts(writer, backup.manifest().time().toEpochMilli());
            try (ProgressBar bar = new ProgressBar("Merging", err)) {
                backup.read(AllTypes.TYPES, merger, bar);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
            long bytes = writer.finish();
            Files.move(unfinished, path, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            Folders.forceParentOf(path);
            out.printf(
                    Locale.ROOT,
                    "%d keys and %d function libraries are in %s, which has %d bytes, after %.1f s.%n",
                    merger.keys,
                    merger.libraries,
                    path,
                    bytes,
                    (System.nanoTime() - startNs) / 1e9);
            merger.print(out);
        }
    }

    private static final class Merger extends RdbCopier {
        /** Only Valkey and Rondo know this name. Redis would not start with such a library. */
        private static final String VALKEY_REGISTRATION = "server.register_function";

        private final Choice choice;
        private final Tally skipped = new Tally("Skipped");
        private final Tally changed = new Tally("Changed");
        private final Tally modules = new Tally("Needs a module");

        Merger(RdbFileWriter writer, Choice choice) {
            super(writer);
            this.choice = choice;
        }

        @Override
        public void function(byte[] code) {
            boolean isForRedis = choice.dialect != Dialect.RONDO && choice.dialect != Dialect.VALKEY_9;
            if (isForRedis && Ascii.string(code).contains(VALKEY_REGISTRATION)) {
                String kind = "a library that calls " + VALKEY_REGISTRATION;
                skipOrFail(kind, choice.dialect.label() + " can't load " + kind);
            } else {
                super.function(code);
            }
        }

        @Override
        public void key(byte[] key, Object value, long expireAtMs) {
            ModuleId module = value instanceof RdbValue collection ? collection.moduleId() : null;
            String unloadable = choice.dialect.unloadableKind(value);
            if (module != null && choice.skipsModules) {
                skipped.count(module.kind());
            } else if (unloadable != null) {
                skipOrFail(unloadable, UnloadableValueException.reason(key, unloadable, choice.dialect));
            } else {
                super.key(key, value, expireAtMs);
                if (module != null && choice.dialect != Dialect.RONDO) {
                    modules.count(module.kind());
                } else if (!choice.dialect.hasRedis8() && value instanceof StreamValue stream && stream.needsRedis8()) {
                    changed.count("a stream with idempotent producers or released entries");
                }
            }
        }

        private void skipOrFail(String kind, String reason) {
            if (!choice.skipsUnsupported) {
                throw new UncheckedIOException(new IOException(reason + "; --skip-unsupported leaves it out"));
            }
            skipped.count(kind);
        }

        void print(PrintStream out) {
            List.of(skipped, changed, modules).forEach(tally -> tally.print(out));
        }
    }
}
