package dev.rondo.server.backup.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.store.MockAws;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class BackupTargetTest {
    private final NodeRuntime runtime = NodeRuntime.system();

    @TempDir
    Path folder;

    private Config withTarget(String target) throws ConfigException {
        return new Config().set("dir", folder.toString()).set("backup-target", target);
    }

    private static void assertRefused(String words, Executable check) {
        String message =
                String.valueOf(assertThrows(StartException.class, check).getMessage());
        assertTrue(message.startsWith("backup-target: ") && message.contains(words), message);
    }

    @Test
    void aNewNodeRefusesAMissingBucketButNotAServerThatIsAway() throws Exception {
        Config wrong = withTarget("s3://other");
        try (MockAws aws = new MockAws()) {
            BackupTarget.checkFirstStart(runtime, withTarget("s3://backups/shop"), false);
            assertRefused("bucket does not exist", () -> BackupTarget.checkFirstStart(runtime, wrong, false));
            BackupTarget.checkFirstStart(runtime, wrong, true);
            aws.goAway();
            BackupTarget.checkFirstStart(runtime, wrong, false);
        }
    }

    @Test
    void aRestartChecksOnlyATargetThatHasChanged() throws Exception {
        Files.createFile(folder.resolve("file"));
        Config wrong = withTarget("file");
        Config right = withTarget("backups");

        assertRefused("it is not a folder", () -> BackupTarget.checkChange(runtime, right, wrong));
        BackupTarget.checkChange(runtime, wrong, wrong);
        BackupTarget.checkChange(runtime, wrong, right);

        assertTrue(Files.isDirectory(folder.resolve("backups")));
        assertEquals(List.of(), Folders.listOrEmpty(folder.resolve("backups")));
    }
}
