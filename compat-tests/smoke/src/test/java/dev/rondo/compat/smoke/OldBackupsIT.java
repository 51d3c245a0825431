package dev.rondo.compat.smoke;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.StoredData;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The tools read the backups and snapshots that the build of each cluster version has written. */
class OldBackupsIT {
    private static final int TIMEOUT_S = 120;

    @TempDir
    Path folder;

    @ParameterizedTest
    @FieldSource("dev.rondo.compat.testkit.StoredData#VERSIONS")
    void aBackupIsRestoredAndASnapshotIsImported(int version) {
        Path backup = StoredData.unpack(version, "backup", "backup", folder.resolve("backup"));
        Path single = StoredData.unpack(version, "single-stopped", "node0", folder.resolve("single"));
        try (ServerProcess server = RondoNodes.plain();
                RespConnection client = server.connect()) {
            StoredData.Client reader = (database, command) -> {
                client.command("SELECT", Integer.toString(database));
                return client.command(command);
            };
            load(server, "restore", backup);
            assertEquals(List.of(), StoredData.wrongReplies(reader));

            client.command("FLUSHALL");
            client.command("FUNCTION", "FLUSH");
            load(server, "import", single.resolve("dump.rdb"));
            assertEquals(List.of(), StoredData.wrongReplies(reader));
        }
    }

    private static void load(ServerProcess server, String tool, Path source) {
        List<String> command = new ArrayList<>(RondoNodes.program());
        command.addAll(List.of(tool, "--to", "127.0.0.1:" + server.port(), source.toString()));
        Program.output(command, TIMEOUT_S);
    }
}
