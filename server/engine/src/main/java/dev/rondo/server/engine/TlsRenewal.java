package dev.rondo.server.engine;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the files for TLS again when they have changed (tls-auto-reload-interval). One thread calls {@link #tick}. */
final class TlsRenewal {
    static final long TICK_MS = 1000;

    private static final Logger log = LoggerFactory.getLogger(TlsRenewal.class);

    private final NodeRuntime runtime;
    private final Config config;
    private volatile List<Long> loadedTimes;
    private CompletableFuture<Void> check = CompletableFuture.completedFuture(null);
    private long ticks;

    /** Must be created before the files are first read. */
    TlsRenewal(NodeRuntime runtime, Config config) {
        this.runtime = runtime;
        this.config = config;
        this.loadedTimes = modificationTimes();
    }

    /** Never waits for the disk. */
    void tick() {
        int seconds = config.get(Config.TLS_RELOAD_INTERVAL);
        if (seconds > 0 && ++ticks >= seconds && check.isDone()) {
            ticks = 0;
            check = CompletableFuture.runAsync(this::reloadIfChanged, task -> runtime.spawn("tls-renewal", task));
        }
    }

    private void reloadIfChanged() {
        try {
            List<Long> times = modificationTimes();
            if (!times.equals(loadedTimes)) {
                config.reloadTls();
                loadedTimes = times;
            }
        } catch (ConfigException | RuntimeException e) {
            log.warn("The node keeps its certificate for TLS, and tries again later: {}", e.getMessage());
        }
    }

    private List<Long> modificationTimes() {
        return Stream.of(
                        Config.TLS_CERT_FILE,
                        Config.TLS_KEY_FILE,
                        Config.TLS_CLIENT_CERT_FILE,
                        Config.TLS_CLIENT_KEY_FILE,
                        Config.TLS_CA_CERT_FILE,
                        Config.TLS_CA_CERT_DIR)
                .filter(directive -> !config.get(directive).isEmpty())
                .map(directive -> modificationTime(ConfiguredTls.path(config, directive)))
                .toList();
    }

    /** 0 if the file can't be read. */
    private static long modificationTime(Path file) {
        try {
            return Files.getLastModifiedTime(file).toMillis();
        } catch (IOException e) {
            return 0;
        }
    }
}
