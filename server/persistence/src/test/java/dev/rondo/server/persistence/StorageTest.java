package dev.rondo.server.persistence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.aof.AofCommitsTest;
import dev.rondo.server.persistence.aof.LostKeys;
import dev.rondo.server.persistence.aof.file.AofCommand;
import dev.rondo.server.types.BuiltIns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a user learns if a log can't be replayed. */
class StorageTest {
    @TempDir
    Path folder;

    @BeforeEach
    void writeLog() throws Exception {
        Files.writeString(folder.resolve("appendonly.aof"), "*1\r\n$6\r\nSWAPDB\r\n");
    }

    private String refusal(Throwable ofCommand) throws Exception {
        Storage.Replay replay = new Storage.Replay() {
            @Override
            public void load(List<byte[]> libraries) {}

            @Override
            public List<LostKeys.Name> lostKeys() {
                return List.of();
            }

            @Override
            public void run(AofCommand command, long nowMs) {
                if (ofCommand instanceof Error error) {
                    throw error;
                }
                throw (RuntimeException) ofCommand;
            }
        };
        Config config = new Config().set("appendonly", "yes");
        Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
        Storage storage = new Storage(config, folder, databases, AofCommitsTest.NO_SCRIPTS, isBehind -> {});
        return assertThrows(StartException.class, () -> storage.load(replay, 1)).getMessage();
    }

    @Test
    void anInvalidCommandIsNamed() throws Exception {
        assertEquals(
                "the data can't be loaded: at offset 0 the log contains an invalid SWAPDB",
                refusal(new IndexOutOfBoundsException("test")));
    }

    @Test
    void dataThatIsTooLargeForTheMemoryIsNoCrash() throws Exception {
        String refusal = refusal(new OutOfMemoryError("test"));
        assertTrue(refusal.startsWith("the data does not fit into the "), refusal);
    }
}
