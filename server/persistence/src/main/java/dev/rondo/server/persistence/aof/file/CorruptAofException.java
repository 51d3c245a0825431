package dev.rondo.server.persistence.aof.file;

import java.io.IOException;
import java.nio.file.Path;

/** A file of the AOF, or the manifest, is damaged in a way that no crash explains. The message names the place. */
public final class CorruptAofException extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptAofException(String message) {
        super(message);
    }

    CorruptAofException(Path file, long offset, String reason) {
        super(file + " is damaged at offset " + offset + ": " + reason);
    }
}
