package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Sends diagnostic commands to the JVM of a node. Stateless. */
final class Jcmd {
    private static final int TIMEOUT_S = 120;

    private Jcmd() {}

    /** Returns the JVM's answer. */
    static String run(ServerProcess node, String... words) {
        String program = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        List<String> command = new ArrayList<>(List.of(program, Long.toString(node.pid())));
        command.addAll(List.of(words));
        return Program.output(command, TIMEOUT_S);
    }
}
