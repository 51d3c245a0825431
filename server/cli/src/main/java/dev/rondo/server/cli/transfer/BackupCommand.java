package dev.rondo.server.cli.transfer;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.Backup;
import dev.rondo.server.backup.ClusterLinks;
import dev.rondo.server.backup.store.BackupManifest;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.Retention;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.backup.store.Supplement;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.metrics.InfoText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code rondo backup}, with its subcommands {@code list} and {@code verify}. */
public final class BackupCommand {
    private static final Remote.Names SOURCE = Remote.Names.of("--from");
    private static final String TARGET = "a folder, or s3://BUCKET/PREFIX";

    private BackupCommand() {}

    /** The subcommand and its options. */
    public static CommandSpec spec() {
        CommandSpec spec = withLocation(
                "Writes the keys, functions, users and settings of a running cluster or server to a new backup.",
                "TARGET",
                TARGET);
        spec.addOption(OptionSpec.builder("--name")
                .type(String.class)
                .paramLabel("NAME")
                .description("the name of the backup; default: the time")
                .build());
        SOURCE.addTo(spec);
        spec.addSubcommand("list", withLocation("Lists the backups in TARGET.", "TARGET", TARGET));
        return spec.addSubcommand(
                "verify",
                withLocation(
                        "Reads a backup through, and checks every key and checksum.",
                        "BACKUP",
                        "TARGET/NAME, or TARGET for its newest backup"));
    }

    static CommandSpec withLocation(String description, String label, String meaning) {
        CommandSpec spec = CommandSpec.create();
        spec.usageMessage().description(description);
        return spec.mixinStandardHelpOptions(true)
                .addPositional(PositionalParamSpec.builder()
                        .type(String.class)
                        .paramLabel(label)
                        .index("0")
                        .arity("0..1")
                        .description(meaning)
                        .build());
    }

    static BackupStore storeOf(ParseResult options) throws IOException {
        String location = options.matchedPositionalValue(0, "");
        if (location.isEmpty()) {
            throw new IOException(options.commandSpec().name() + " needs " + TARGET);
        }
        return BackupStore.open(location, Path.of(""));
    }

    /** The backup that a store is, or those that it has. There is at least one. */
    static List<StoredBackup> backupsIn(BackupStore store) throws IOException {
        List<String> problems = new ArrayList<>();
        List<StoredBackup> found =
                store.list("").contains(BackupManifest.FILE) ? List.of() : StoredBackup.list(store, problems::add);
        if (!problems.isEmpty()) { // the user may mean this one
            throw new IOException(problems.get(0) + ". To use another backup, name its folder");
        }
        return found.isEmpty() ? List.of(StoredBackup.open(store, "")) : found;
    }

    /** Runs the subcommand. Returns the exit code. */
    public static int run(ParseResult all, PrintStream out, PrintStream err) throws InterruptedException {
        ParseResult options = all.hasSubcommand() ? all.subcommand() : all;
        try (BackupStore store = storeOf(options)) {
            switch (options.commandSpec().name()) {
                case "list" -> StoredBackup.list(store, err::println).forEach(each -> out.println(describe(each)));
                case "verify" -> out.println("The backup is intact: " + describe(verify(store, err)));
                default -> report(take(options, store, err), out, err);
            }
            return 0;
        } catch (IOException e) {
            err.println("rondo: " + e.getMessage());
            return 1;
        }
    }

    private static StoredBackup take(ParseResult options, BackupStore store, PrintStream err)
            throws IOException, InterruptedException {
        String name = options.matchedOptionValue("--name", Retention.manualName(Instant.now()));
        if (!name.matches("\\w[\\w.-]*")) {
            throw new IOException("--name can have only letters, digits, dots, dashes and underscores");
        }
        try (ClusterLinks links = SOURCE.read(options).links();
                ProgressBar bar = new ProgressBar("Backing up", err)) {
            StoredBackup backup = new Backup(NodeRuntime.system(), links, store, name, bar).take(Backup.TIMEOUT);
            Backup.announce(NodeRuntime.system(), links, backup.manifest());
            return backup;
        }
    }

    private static void report(StoredBackup backup, PrintStream out, PrintStream err) {
        List<Supplement> lacking = Stream.of(Supplement.values())
                .filter(each -> !backup.manifest().has(each))
                .toList();
        out.println((lacking.isEmpty() ? "The backup is complete: " : "The backup has all keys: ") + describe(backup));
        for (Supplement each : lacking) {
            err.println("It has no " + each.noun() + ". They need a user with +" + each.command()
                    + ", and that command must not be renamed.");
        }
    }

    private static StoredBackup verify(BackupStore store, PrintStream err) throws IOException {
        List<StoredBackup> all = backupsIn(store);
        StoredBackup newest = all.getLast();
        try (ProgressBar bar = new ProgressBar("Verifying", err)) {
            newest.verify(AllTypes.TYPES, bar);
        }
        return newest;
    }

    private static String describe(StoredBackup backup) {
        BackupManifest manifest = backup.manifest();
        String supplements = Stream.of(Supplement.values())
                .map(each -> (manifest.has(each) ? "with " : "without ") + each.noun())
                .collect(Collectors.joining(", "));
        return backup.location() + "  " + manifest.time() + "  " + manifest.keys() + " keys  "
                + InfoText.human(manifest.bytes()) + "  " + supplements;
    }
}
