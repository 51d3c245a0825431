package dev.rondo.compat.chaos.bytes;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Feeds parsers with generated inputs until one fails. The inputs come from the fuzzer Jazzer, which prefers inputs
 * that reach new code. Jazzer stops at the first failure, so each parser gets its own process. Without Jazzer,
 * {@link Mutations} generates the inputs. Inputs that fail are added to the examples, which the tests replay.
 */
@Command(
        name = "fuzz --bytes",
        mixinStandardHelpOptions = true,
        description = "Feeds everything that parses bytes from outside with inputs of all kinds.")
public final class ByteFuzz implements Callable<Integer> {
    private static final String JAZZER = "com.code_intelligence.jazzer.Jazzer";
    private static final String FOUND = "found-";
    private static final int LINES_SHOWN = 12;

    @Option(names = "--inputs", description = "how many inputs, for all parsers together (default: ${DEFAULT-VALUE})")
    private long inputs = 1_000_000;

    @Option(names = "--target", description = "which parser; may be given several times (default: all)")
    private @Nullable List<String> names;

    @Option(names = "--input", paramLabel = "FILE", description = "feed the parser with this file alone")
    private @Nullable Path input;

    @Option(names = "--examples", hidden = true)
    private Path examples = Path.of("compat-tests/chaos/src/test/bytes");

    @Option(names = "--work", hidden = true)
    private Path work = Path.of("target/bytes");

    public static void main(String[] args) {
        System.exit(new CommandLine(new ByteFuzz()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<ByteTarget> targets = new ByteTargets()
                .all().stream()
                        .filter(target -> names == null || names.contains(target.name()))
                        .toList();
        if (targets.isEmpty()) {
            System.err.println("No such parser. There are "
                    + new ByteTargets().all().stream().map(ByteTarget::name).toList());
            return 2;
        }
        if (input != null && targets.size() != 1) {
            System.err.println("Say with --target which parser is to get the input");
            return 2;
        }
        if (input != null) {
            targets.get(0).take(Files.readAllBytes(input));
            System.out.println(targets.get(0) + " takes it");
            return 0;
        }
        int failed = 0;
        for (ByteTarget target : targets) {
            long beganAtNs = System.nanoTime();
            boolean works = isJazzerThere()
                    ? runJazzer(target, inputs / targets.size())
                    : runMutations(target, inputs / targets.size());
            failed += works ? 0 : 1;
            System.out.printf(
                    "%s %s after %.0f s%n", target, works ? "done" : "FAILED", (System.nanoTime() - beganAtNs) / 1e9);
        }
        return failed == 0 ? 0 : 1;
    }

    private static boolean isJazzerThere() {
        return ByteFuzz.class.getClassLoader().getResource(JAZZER.replace('.', '/') + ".class") != null;
    }

    private boolean runMutations(ByteTarget target, long count) throws IOException {
        Mutations mutations = new Mutations(System.nanoTime(), new Examples(examples).inputs(target));
        for (long i = 0; i < count; i++) {
            byte[] bytes = mutations.next();
            try {
                target.take(bytes);
            } catch (RuntimeException | Error e) {
                e.printStackTrace(System.out);
                tellOf(target, new Examples(examples).add(target, bytes));
                return false;
            }
        }
        return true;
    }

    private boolean runJazzer(ByteTarget target, long count) throws IOException, InterruptedException {
        Path known = Files.createDirectories(work.resolve(target.name()));
        Path folder = new Examples(examples).of(target);
        File log = work.resolve(target.name() + ".log").toFile();
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx1g",
                "-cp",
                System.getProperty("java.class.path"),
                JAZZER,
                "--target_class=" + JazzerEntry.class.getName(),
                "--target_args=" + target.name(),
                "--instrumentation_includes=dev.rondo.**",
                "--custom_hook_includes=dev.rondo.**",
                "--disabled_hooks=.*",
                "--reproducer_path=" + work,
                "-artifact_prefix=" + folder.resolve(FOUND),
                "-rss_limit_mb=0",
                "-runs=" + count,
                known.toString(),
                folder.toString()));
        List<Path> before = found(folder);
        Process process = new ChildProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log)
                .start();
        if (process.waitFor() == 0) {
            return true;
        }
        List<Path> after = found(folder);
        after.removeAll(before);
        try (Stream<String> lines = Files.lines(log.toPath(), StandardCharsets.ISO_8859_1)) {
            lines.dropWhile(line -> !line.startsWith("== Java Exception"))
                    .limit(LINES_SHOWN)
                    .forEach(System.out::println);
        }
        System.out.println("All that it said is in " + log);
        after.forEach(file -> tellOf(target, file));
        return false;
    }

    private static List<Path> found(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return new ArrayList<>(
                    files.filter(file -> file.getFileName().toString().startsWith(FOUND))
                            .toList());
        }
    }

    private static void tellOf(ByteTarget target, Path file) {
        System.out.println("Again: ./rondo fuzz --bytes --target " + target + " --input " + file);
    }
}
