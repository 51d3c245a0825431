package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/** The Rondo of any clone or unpacked archive. Its own launcher starts the nodes, and chooses their JVM flags. */
record RondoBuild(String name, Path launcher) implements Product {
    private static final int PREPARATION_TIMEOUT_S = 900;

    /** Lets the launcher build its jar and record its class archive now, so that no measured start does that. */
    static RondoBuild prepare(String name, Path folder) {
        Path launcher = folder.toAbsolutePath().resolve("rondo");
        Program.output(List.of(launcher.toString(), "--version"), PREPARATION_TIMEOUT_S);
        return new RondoBuild(name, launcher);
    }

    @Override
    public Target start(Form form, long memoryBytes) {
        List<String> program = List.of(launcher.toString(), "server");
        return switch (form.layout()) {
            case SINGLE -> Target.of(name, RondoNodes.plainOf(program, "--maxmemory", Long.toString(memoryBytes)));
            case SHARDED -> startSharded(program, directives(form, memoryBytes * form.copies() / Form.NODES));
            case REPLICATED -> startReplicated(program, directives(form, memoryBytes));
        };
    }

    private static List<String> directives(Form form, long maxmemoryBytes) {
        return List.of(
                "--commit-mode", form.mode().toString(), "--maxmemory", Long.toString(maxmemoryBytes), "--save", "");
    }

    private Target startSharded(List<String> program, List<String> directives) {
        RondoCluster cluster = RondoCluster.startWithGatewaysOf(
                Collections.nCopies(Form.NODES, program), directives.toArray(String[]::new));
        return new Target(
                name,
                cluster.nodes(),
                Target.Protocol.CLUSTER,
                cluster.node(0)::port,
                Confirmation.NONE,
                cluster::close);
    }

    private Target startReplicated(List<String> program, List<String> directives) {
        RondoGroup group = RondoGroup.startOf(program, Form.NODES, port -> directives);
        return new Target(
                name,
                group.nodes(),
                Target.Protocol.PLAIN,
                () -> group.primary().port(),
                Confirmation.NONE,
                group::close);
    }

    @Override
    public Target wayFor(Clients clients, Target target) {
        return clients == Clients.GATEWAY ? target.throughPlainPort(RondoCluster.gatewayOf(target.server())) : target;
    }
}
