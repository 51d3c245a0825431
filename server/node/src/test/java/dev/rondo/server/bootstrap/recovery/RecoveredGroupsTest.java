package dev.rondo.server.bootstrap.recovery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Form;
import dev.rondo.server.consensus.StoredGroup;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.CheckpointFile;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveredGroupsTest {
    @ParameterizedTest
    @CsvSource({"LOADING, Keys are missing", "FOLLOWING, No write is missing"})
    void theReportWarnsOfAnUnfinishedFullSync(String stage, String finding, @TempDir Path folder) throws IOException {
        Path checkpoint = folder.resolve("checkpoint");
        try (CheckpointFile keys = CheckpointFile.take(
                new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES),
                0,
                KeySlot.SLOTS,
                false,
                () -> true)) {
            keys.write(checkpoint, Map.of("rondo-source", Ascii.bytes(stage + " localhost 6379 ? -1 0 ")));
        }
        MemberId member = new MemberId(1, 1);
        Snapshot snapshot = new Snapshot(1, 1, new Members(List.of(member), List.of()));
        StoredGroup copy = new StoredGroup(0, member, new StoredState(HardState.NEW, snapshot, List.of()), checkpoint);

        List<String> findings = new RecoveredGroups(NodeRuntime.system(), Form.REPLICATED, List.of(copy), 1)
                .report()
                .findings();

        assertTrue(findings.get(0).startsWith(finding), findings.toString());
    }
}
