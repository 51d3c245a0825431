package dev.rondo.server.bootstrap.process;

import dev.rondo.server.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that contains the id of this process while it runs, for scripts. As in Redis, a node also starts if the file
 * can't be written.
 */
public record PidFile(@Nullable Path path) implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PidFile.class);

    /** Writes the file that the directive pidfile names, if any. A relative path starts at the data folder. */
    public static PidFile write(Config config) {
        String name = config.get(Config.PID_FILE);
        if (name.isEmpty()) {
            return new PidFile(null);
        }
        Path path = config.dir().resolve(name);
        try {
            Files.writeString(path, ProcessHandle.current().pid() + "\n");
            return new PidFile(path);
        } catch (IOException e) {
            log.warn("The pidfile {} can't be written: {}", path, e.toString());
            return new PidFile(null);
        }
    }

    @Override
    public void close() {
        try {
            if (path != null) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            log.warn("The pidfile {} can't be removed: {}", path, e.toString());
        }
    }
}
