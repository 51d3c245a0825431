package dev.rondo.server.backup.node;

import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.file.FileErrors;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A single server has no id of a cluster. This file in its folder has the id that marks its scheduled backups. */
final class BackupIdFile {
    private static final Logger log = LoggerFactory.getLogger(BackupIdFile.class);
    private static final String NAME = "backup-id";

    private BackupIdFile() {}

    static boolean exists(Path folder) {
        return Files.exists(folder.resolve(NAME));
    }

    /** Reads the id, or creates it. If that fails, the id lasts for this run, and no later run deletes its backups. */
    static String open(Path folder, RandomGenerator random) {
        Path file = folder.resolve(NAME);
        String fresh = Long.toHexString(random.nextLong());
        try {
            if (!exists(folder)) {
                SecretFile.replace(file, FileFormat.BACKUP_ID.withLabel(Ascii.bytes(fresh + "\n")));
            }
            String id = Ascii.string(FileFormat.BACKUP_ID.read(file)).strip();
            if (!id.matches("[0-9a-f]{1,16}")) {
                throw new IOException("it has no id");
            }
            return id;
        } catch (IOException e) {
            log.warn("Scheduled backups of other runs stay, because {} can't be used: {}", file, FileErrors.reason(e));
            return fresh;
        }
    }
}
