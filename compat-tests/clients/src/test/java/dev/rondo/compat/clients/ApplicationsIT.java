package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real applications with default settings: across a failover, and on each form of Rondo. */
@Tag("alone")
@Tag("applications")
@Tag("node")
@Tag("python")
@Tag("spring")
class ApplicationsIT {
    private static final List<Library> ALL = List.of(Library.values());

    @Test
    void allGoOnAndLoseNoQueuedJobWhenThePrimaryIsKilled() {
        acrossAFailover("raft", ServerProcess::kill);
    }

    @Test
    @Tag("soak")
    void allGoOnAndLoseNothingInModeAsyncWhenThePrimaryIsStopped() {
        acrossAFailover("async", ServerProcess::stop);
    }

    @Test
    @Tag("soak")
    void allWorkOnASingleServer() {
        try (ServerProcess server = RondoNodes.plain()) {
            run(ALL, server.port(), () -> {});
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    void aGatewayServesOrRefusesEachAsTheManualSays(Library library) throws Throwable {
        String row = Files.readAllLines(RepositoryRoot.find().resolve("server/docs/start/applications.md")).stream()
                .filter(line -> line.startsWith("| " + library.title))
                .findFirst()
                .orElseThrow();
        try (RondoCluster cluster = RondoCluster.startWithGateways(3)) {
            Executable use = () -> run(List.of(library), RondoCluster.gatewayOf(cluster.anyNode()), () -> {});
            if (row.endsWith("| no |")) {
                String failure = assertThrows(AssertionError.class, use).getMessage();
                assertTrue(failure.contains("CROSSSLOT"), failure);
            } else {
                use.execute();
            }
        }
    }

    private static void acrossAFailover(String mode, Consumer<ServerProcess> end) {
        try (RondoGroup group = RondoGroup.start(3, "--commit-mode", mode)) {
            ServerProcess survivor = group.replicas().get(0);
            try {
                run(ALL, survivor.port(), () -> {
                    assertTrue(survivor.ask("INFO", "keyspace").asText().contains("db1:keys=2,"), "Laravel's cache");
                    end.accept(group.primary());
                    group.primary(); // the workers reconnect during the election, and the producers after it
                });
            } catch (AssertionError e) {
                group.nodes().forEach(node -> e.addSuppressed(new AssertionError(node.tail())));
                throw e;
            }
        }
    }

    private static void run(List<Library> libraries, int port, Runnable meanwhile) {
        Map<Library, Application> running = new EnumMap<>(Library.class);
        try {
            libraries.forEach(library -> running.put(library, library.start(port)));
            forAll(running, Application::begin);
            meanwhile.run();
            forAll(running, Application::resume);
            forAll(running, Application::finish);
        } finally {
            running.values().forEach(Application::close);
        }
    }

    private static void forAll(Map<Library, Application> running, Consumer<Application> step) {
        assertAll(running.entrySet().stream()
                .map(each -> () -> assertDoesNotThrow(() -> step.accept(each.getValue()), each.getKey().title)));
    }
}
