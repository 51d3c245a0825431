package dev.rondo.compat.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs the commands of a page of the manual, so that the page stays true. Commands stand in code blocks without a
 * language, or with the language {@code sh}. For one thread at a time.
 */
public final class ManualPage {
    private static final String FENCE = "```";
    private static final int TIMEOUT_S = 300;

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
        String script = String.join("\n", found).replace("\\\n", "");
        for (Map.Entry<String, String> each : replacements.entrySet()) {
            script = script.replace(each.getKey(), each.getValue());
        }
        return script.lines().toList();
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
