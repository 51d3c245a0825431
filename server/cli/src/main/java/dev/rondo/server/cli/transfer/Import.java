package dev.rondo.server.cli.transfer;

import dev.rondo.server.cli.support.GracefulExit;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.rdb.RdbFormatException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;
import redis.clients.jedis.exceptions.JedisException;

/**
 * {@code rondo import}: copies the keys and functions of an RDB file, an AOF, or a running redis-server or
 * Redis Cluster into a running server or cluster. Reads a file to its end first, so that nothing is imported from a
 * damaged one.
 */
public final class Import {
    private static final Remote.Names TARGET = Remote.Names.of("--to");
    private static final Remote.Names SOURCE = new Remote.Names("--from", "--from-", "RONDO_FROM_AUTH");

    private Import() {}

    /** The subcommand and its options. */
    public static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create();
        spec.usageMessage()
                .description(
                        "Copies keys and functions into a running cluster or server: those of an RDB file (Redis 2.6"
                                + " to 8.8, Valkey to 9.1) or an append-only log, or those of a running redis-server or"
                                + " Redis Cluster, while its clients go on.");
        spec.mixinStandardHelpOptions(true);
        spec.addPositional(PositionalParamSpec.builder()
                .type(Path.class)
                .paramLabel("FILE")
                .arity("0..1")
                .index("0")
                .description("for example dump.rdb, the folder appendonlydir, or an older appendonly.aof")
                .build());
        TARGET.addTo(spec);
        spec.addOption(OptionSpec.builder("--replace")
                .type(boolean.class)
                .description("with FILE: overwrite keys and libraries that are there already")
                .build());
        spec.addOption(OptionSpec.builder(Restore.FORCE)
                .type(boolean.class)
                .description("begin even if the keys do not fit beside the present ones")
                .build());
        spec.addOption(OptionSpec.builder("--db")
                .type(String[].class)
                .splitRegex(",")
                .paramLabel("SOURCE[:TARGET]")
                .description("copy only these databases, and give them other numbers: 0,3:1")
                .build());
        spec.addOption(OptionSpec.builder("--skip-modules")
                .type(boolean.class)
                .description("leave out the data of modules that Rondo does not have, such as vector sets")
                .build());
        SOURCE.addTo(spec);
        return spec.addOption(OptionSpec.builder("--follow")
                .type(boolean.class)
                .description("with --from: go on copying what changes, until Ctrl-C")
                .build());
    }

    /**
     * Runs the import. Returns the exit code.
     *
     * @param commands the commands on keys
     */
    public static int run(ParseResult options, CommandTable commands, PrintStream out, PrintStream err)
            throws InterruptedException {
        Path path = options.matchedPositionalValue(0, null);
        if ((path == null) != options.hasMatchedOption("--from")) {
            err.println("rondo: import needs a FILE, or --from HOST:PORT; rondo import --help explains both");
            return 1;
        }
        GracefulExit end = new GracefulExit();
        String what = path == null ? options.matchedOptionValue("--from", "") : path.toString();
        try {
            Remote target = TARGET.read(options);
            Selection selection = new Selection(
                    DatabaseMap.parse(options.matchedOptionValue("--db", new String[0])),
                    options.hasMatchedOption("--skip-modules"),
                    commands);
            if (path == null) {
                copyLive(SOURCE.read(options), target, options, commands, selection, end, out);
            } else if (AofConverter.isLog(path)) {
                try (AofConverter server = new AofConverter(path, selection)) {
                    copy(server.snapshot(), selection, target, options, out);
                }
            } else {
                copy(path, selection, target, options, out);
            }
            selection.print(out);
            return end.with(0);
        } catch (RdbFormatException e) {
            err.println("rondo: " + what + " can't be imported: " + e.getMessage());
        } catch (NoSuchFileException e) {
            err.println("rondo: there is no file " + what);
        } catch (IOException e) {
            err.println("rondo: " + e.getMessage());
        } catch (JedisException e) {
            err.println("rondo: " + Remote.reason(e));
            if (TargetWriter.isTemporary(e)) {
                err.println("The import may be incomplete. If it has copied keys, run it again with --force.");
            }
        } finally {
            end.with(1); // unless there is a code already. Without one, the process would never end
        }
        return 1;
    }

    private static void copyLive(
            Remote from,
            Remote to,
            ParseResult options,
            CommandTable commands,
            Selection selection,
            GracefulExit end,
            PrintStream out)
            throws IOException, InterruptedException {
        boolean follows = options.hasMatchedOption("--follow");
        try (KeyCopier copier = new KeyCopier(to, true);
                StreamImport stream = new StreamImport(from, to, commands, selection);
                LiveImport source = new LiveImport(from, copier, stream)) {
            AtomicBoolean isCopying = new AtomicBoolean(true);
            end.begin(() -> {
                if (isCopying.get()) {
                    source.cancel();
                }
            });
            try {
                check(source.receiveAll(), copier, to, options);
            } catch (IOException | RdbFormatException | RuntimeException e) {
                throw new IOException(reason(source, e) + "\nNothing was imported.", e);
            }
            try {
                source.copyAll(out);
                source.catchUp();
                isCopying.set(false);
                if (follows) {
                    out.println("The target has what the source has, and follows it."
                            + " Stop the clients of the source, then press Ctrl-C.");
                    source.followUntil(end::isAsked);
                }
                Remote node = stream.checkTarget();
                if (follows) {
                    try (KeyCopier copy = new KeyCopier(node, true)) { // the old connections may be broken
                        source.compare(copy, out);
                    }
                }
                stream.cleanUp();
            } catch (IOException | RdbFormatException | RuntimeException e) {
                throw new IOException(
                        reason(source, e) + cleanUpAfterFailure(copier, stream)
                                + "\nEmpty the target before you start again: keys that the source deletes until"
                                + " then would stay there.",
                        e);
            }
            print(copier, out);
        }
    }

    private static String reason(LiveImport source, Exception failure) {
        return source.isCancelled() ? "the import was stopped before the copy was complete" : Remote.reason(failure);
    }

    /** If the source is gone for good, the target has the only copy. Returns what the user must know. */
    private static String cleanUpAfterFailure(KeyCopier copier, StreamImport stream) {
        copier.drain();
        try {
            stream.cleanUp();
            return "";
        } catch (IOException | JedisException e) {
            return "\nThe imported keys don't expire: " + Remote.reason(e);
        }
    }

    private static void copy(Path path, Selection selection, Remote target, ParseResult options, PrintStream out)
            throws IOException, RdbFormatException {
        Demand demand = new Demand("import");
        selection.survey(path, demand);
        try (KeyCopier copier = new KeyCopier(target, options.hasMatchedOption("--replace"))) {
            check(demand, copier, target, options);
            selection.read(path, copier);
            copier.finish();
            print(copier, out);
        }
    }

    private static void check(Demand demand, KeyCopier copier, Remote target, ParseResult options) throws IOException {
        demand.databases().forEach(copier::checkDatabase);
        if (!options.hasMatchedOption(Restore.FORCE)) {
            demand.checkRoom(target);
        }
    }

    static void print(KeyCopier copier, PrintStream out) {
        out.printf(
                Locale.ROOT,
                "%d keys and %d function libraries were copied, in %.1f s.%n",
                copier.keys,
                copier.libraries,
                copier.seconds());
        if (copier.expired > 0) {
            out.println(copier.expired + " keys had expired.");
        }
        if (copier.kept > 0) {
            out.println(copier.kept + " keys or libraries were there already and are kept; --replace overwrites them.");
        }
    }
}
