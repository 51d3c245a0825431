package dev.rondo.compat.bench;

import static org.awaitility.Awaitility.await;

import dev.rondo.compat.process.RondoCluster;
import dev.rondo.compat.process.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Only the code of the optimizing compiler uses the processor's instructions for AES-GCM. */
class FastEncryptionIT {
    private static final int KEYS = 200;
    private static final String VALUE = "x".repeat(100_000);

    @Test
    void theCipherOfTheBusIsOptimizedAfterAFewMegabytes() {
        try (RondoCluster cluster = RondoCluster.startAsUsersDo(1, "--cluster-secret", "a long random secret")) {
            Pipelines.fill(cluster.node(0), KEYS, 10, number -> List.of("SET", "key:" + number, VALUE));
            ServerProcess joined = cluster.addNode();
            cluster.awaitOk();

            for (String method : List.of("GHASH.update", "CounterMode.crypt")) {
                Pattern optimized = Pattern.compile("(?m)^\\d+ 4 \\d+ com.sun.crypto.provider." + method + "\\(");
                await(method).atMost(Duration.ofSeconds(30)).until(() -> optimized
                        .matcher(Jcmd.run(joined, "Compiler.codelist"))
                        .find());
            }
        }
    }
}
