package dev.rondo.compat.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the commands of a page of the manual, so that the page stays true. Commands stand in code blocks without a
 * language, or with the language {@code sh}. For one thread at a time.
 */
public final class ManualPage {
    private static final String FENCE = "```";
    private static final int TIMEOUT_S = 300;

    /** redis-cli prints as in a terminal. {@code check COMMAND OUTPUT} runs a step. */
    private static final String SESSION_FUNCTIONS = """
            set +e
            printf '#!/bin/sh\\nexec %s --no-raw "$@"\\n' "$(command -v redis-cli)" > redis-cli
            chmod +x redis-cli
            hash -r
            check() {
                for attempt in $(seq 60); do
                    eval "$1" > printed 2>&1
                    [ "$(cat printed)" != "$2" ] || return 0
                    case $1 in *" get "*) sleep 1 ;; *) break ;; esac
                done
                printf '%s\\nshould print:\\n%s\\nbut prints:\\n%s\\n' "$1" "$2" "$(cat printed)"
                exit 1
            }
            """;

    private final List<String> lines;
    private final Path folder;
    private final Map<String, String> replacements = new LinkedHashMap<>();

    /**
     * @param page the path below {@code server/docs}
     * @param folder where the commands run. It gets a script {@code rondo}, which runs the jar
     */
    public ManualPage(String page, Path folder) throws IOException {
        this.lines =
                Files.readAllLines(RepositoryRoot.find().resolve("server/docs").resolve(page));
        this.folder = folder;
        String rondo = RondoNodes.program().stream().collect(Collectors.joining("' '", "'", "'"));
        Path script = Files.writeString(folder.resolve("rondo"), "#!/bin/sh\nexec " + rondo + " \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    /** Replaces an example of the page, such as an address. Replacements apply in the order of the calls. */
    public ManualPage replacing(String example, Object actual) {
        replacements.put(example, actual.toString());
        return this;
    }

    /**
     * Returns the commands between this heading and the next one.
     *
     * @throws IllegalArgumentException if there are none
     */
    public List<String> commands(String heading) {
        List<String> found = new ArrayList<>();
        boolean isInSection = false;
        String language = null; // outside of a code block
        for (String line : lines) {
            String text = line.strip();
            if (text.startsWith(FENCE)) {
                language = language == null ? text.substring(FENCE.length()) : null;
            } else if (language == null && line.startsWith("#")) {
                isInSection = line.replaceFirst("#+ ", "").equals(heading);
            } else if (isInSection && ("".equals(language) || "sh".equals(language)) && !text.isEmpty()) {
                found.add(text);
            }
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException("the page has no commands under \"" + heading + "\"");
        }
        return replaced(String.join("\n", found).replace("\\\n", "")).lines().toList();
    }

    /** The content of all code blocks with a language, in their order, and with the replacements. */
    public String blocks(String language) {
        Matcher block = Pattern.compile("(?ms)^" + FENCE + language + "\n(.*?)^" + FENCE)
                .matcher(String.join("\n", lines));
        return replaced(block.results().map(each -> each.group(1)).collect(Collectors.joining()));
    }

    private String replaced(String text) {
        String result = text;
        for (Map.Entry<String, String> each : replacements.entrySet()) {
            result = result.replace(each.getKey(), each.getValue());
        }
        return result;
    }

    /**
     * Types the commands of all blocks with the language {@code console} into one shell. Each stands after "$ ", and
     * must print the lines that follow it. A GET may be repeated for a minute, since the pauses of a page suit only an
     * idle machine.
     */
    public void followSession() {
        StringBuilder script = new StringBuilder(SESSION_FUNCTIONS);
        String[] steps = ("\n" + blocks("console")).split("\n\\$ ");
        if (steps.length < 2) {
            throw new IllegalArgumentException("the page has no session");
        }
        for (String step : List.of(steps).subList(1, steps.length)) {
            String[] commandAndOutput = (step + "\n").split("\n", 2);
            script.append("check %s %s\n".formatted(quoted(commandAndOutput[0]), quoted(commandAndOutput[1].strip())));
        }
        runCommand(script.toString());
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /** Runs all commands under a heading in one shell, as {@link #runCommand} does. */
    public String run(String heading) {
        return runCommand(String.join("\n", commands(heading)));
    }

    /**
     * Returns what a command prints.
     *
     * @throws IllegalStateException if its exit code is not 0
     */
    public String runCommand(String command) {
        return Program.output(shell(command), TIMEOUT_S);
    }

    /** Starts a command that runs a node on this port, and does not wait for it. */
    public ServerProcess startNode(String command, int port) {
        return new ServerProcess("rondo", port, RondoNodes.newFolder(), shell("exec " + command)).launch();
    }

    private List<String> shell(String script) {
        return List.of("sh", "-ec", "cd \"$0\"; PATH=$PWD:$PATH\n" + script, folder.toString());
    }
}
