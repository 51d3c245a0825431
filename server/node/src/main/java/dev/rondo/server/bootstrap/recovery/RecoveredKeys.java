package dev.rondo.server.bootstrap.recovery;

import dev.rondo.server.rdb.RdbFileWriter;
import java.io.IOException;
import java.nio.file.Path;

/** The keys that surviving folders have. For one thread. */
interface RecoveredKeys {
    /** Adds the keys of all groups to a file. */
    void appendTo(RdbFileWriter file) throws IOException;

    void writeCheckpoint(int group, Path file) throws IOException;

    RecoveryReport report();
}
