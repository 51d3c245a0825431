package dev.rondo.server.engine;

import static org.awaitility.Awaitility.await;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsRenewalTest {
    @Test
    void byDefaultAChangedFileIsReadUntilItIsRight(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("node.crt");
        Config config = new Config().set("tls-cert-file", file.toString());
        AtomicInteger reads = new AtomicInteger();
        config.prepareTls(draft -> {
            if (reads.incrementAndGet() == 1) {
                throw new ConfigException("the key is still the old one");
            }
            return () -> {};
        });
        TlsRenewal renewal = new TlsRenewal(NodeRuntime.system(), config);
        Files.createFile(file);
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            renewal.tick();
            return reads.get() == 2;
        });
    }
}
