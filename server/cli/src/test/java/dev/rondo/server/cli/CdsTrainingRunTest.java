package dev.rondo.server.cli;

import dev.rondo.server.SeparateJvm;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher does without its archive if the rehearsal fails. So only this test would show such a failure. */
@Tag("slow")
class CdsTrainingRunTest {
    @Test
    void theRehearsalEndsWithoutAnError(@TempDir Path folder) throws IOException, InterruptedException {
        SeparateJvm.assertSucceeds(CdsTrainingRun.class, System.getProperty("java.class.path"), folder);
    }
}
