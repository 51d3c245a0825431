package dev.rondo.server.cli;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.recovery.Recovery;
import dev.rondo.server.config.Form;
import dev.rondo.server.migration.MigratedCopies;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code rondo recover}: the command line of a {@link Recovery}. */
final class Recover {
    private static final String TO_DIR = "--to-dir";
    private static final String TO_FILE = "--to-file";
    private static final String ALLOW_MISSING = "--allow-missing-slots";

    private Recover() {}

    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().mixinStandardHelpOptions(true);
        spec.usageMessage()
                .description(
                        "Makes a new cluster, or an RDB file, from the folders that are left of a cluster of commit"
                                + " mode raft, or of a replicated server. Says what may be missing."
                                + " Does not change these folders.");
        spec.addPositional(PositionalParamSpec.builder()
                .type(Path[].class)
                .paramLabel("FOLDER")
                .index("0..*")
                .arity("1..*")
                .required(true)
                .description("the data folders of all stopped nodes that still have one")
                .build());
        spec.addOption(OptionSpec.builder(TO_DIR)
                .type(Path.class)
                .paramLabel("DIR")
                .description("a new or empty folder, for the first node of the new cluster")
                .build());
        spec.addOption(OptionSpec.builder(TO_FILE)
                .type(Path.class)
                .paramLabel("FILE")
                .description("a new RDB file, for rondo import or redis-server")
                .build());
        spec.addOption(OptionSpec.builder(ALLOW_MISSING)
                .description("go on if no folder has some of the slots; these will be empty")
                .build());
        return spec;
    }

    /** Returns the exit code. */
    static int run(ParseResult options, PrintStream out, PrintStream err) {
        try (MigratedCopies migrated =
                new MigratedCopies(NodeRuntime.system(), Path.of(System.getProperty("java.io.tmpdir")))) {
            recover(options, migrated, out);
            return 0;
        } catch (AccessDeniedException e) {
            err.println("rondo: no permission for " + e.getFile() + "; run this as the user of the nodes");
        } catch (NoSuchFileException e) {
            err.println("rondo: " + e.getFile() + " is missing");
        } catch (FileAlreadyExistsException e) {
            err.println("rondo: the file " + e.getFile() + " is in the way");
        } catch (IOException e) {
            err.println("rondo: " + e.getMessage());
        } catch (OutOfMemoryError e) {
            err.println("rondo: the heap is too small for these folders; run this where there is more memory");
        }
        return 1;
    }

    private static void recover(ParseResult options, MigratedCopies migrated, PrintStream out) throws IOException {
        boolean isToFile = options.hasMatchedOption(TO_FILE);
        if (isToFile == options.hasMatchedOption(TO_DIR)) {
            throw new IOException("recover needs either " + TO_DIR + " or " + TO_FILE);
        }
        Path target = options.matchedOptionValue(isToFile ? TO_FILE : TO_DIR, Path.of(""));
        Path[] folders = options.matchedPositionalValue(0, new Path[0]);
        Recovery recovery = new Recovery(NodeRuntime.system(), List.of(folders), migrated, System.currentTimeMillis());
        recovery.damagedLogs().forEach(out::println);
        if (!recovery.report().missing().isEmpty() && !options.hasMatchedOption(ALLOW_MISSING)) {
            recovery.report().findings().forEach(out::println);
            throw new IOException(
                    "slots are missing, so nothing was written; name more folders, or add " + ALLOW_MISSING);
        }
        if (isToFile) {
            recovery.writeFile(target);
        } else {
            recovery.writeFolder(target);
        }
        out.println(recovery.report().keys() + " keys are in " + target + ".");
        recovery.report().findings().forEach(out::println);
        if (!isToFile && recovery.report().form() == Form.REPLICATED) {
            out.println("Start one node on " + target + ", and the others with empty folders.");
        } else if (!isToFile) {
            out.println("Start one node on " + target + " without --join. Then let nodes with empty folders join it.");
        }
    }
}
