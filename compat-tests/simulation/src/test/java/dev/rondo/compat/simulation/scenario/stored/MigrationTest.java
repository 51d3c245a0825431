package dev.rondo.compat.simulation.scenario.stored;

import static dev.rondo.compat.simulation.scenario.Cluster.folderOf;
import static dev.rondo.compat.simulation.scenario.stored.OldFolders.assertAllKeys;
import static dev.rondo.compat.testkit.StoredData.checksumsOf;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.node.Records;
import dev.rondo.raft.wal.GroupStore;
import dev.rondo.raft.wal.WalContents;
import dev.rondo.raft.wal.WriteAheadLog;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.consensus.placement.SlotGroups;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What can go wrong when a node starts on a folder of cluster version 3, and what the fixtures lack. */
@Tag("slow")
class MigrationTest {
    /** The EFFECTS record of {@code SET {t}gone 1}, as change 1 of its slot. */
    private static final String SET_IN_SLOT = "01937c01e70701010003" + "03534554" + "077b747d676f6e65" + "0131";

    /**
     * A STATES record of the old build, as change 2 of that slot: {t}string with a lifetime, and {t}set in database 3.
     */
    private static final String WHOLE_SLOT =
            "02937c02e907010ef9c18eb5d3a798037b747d736574e9070011140f0f0000000100866d65"
                    + "6d62657207ff01097b747d737472696e67e80780c0caf384a30207000576616c7565";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster prepare(Form form, Mode mode, String... directives) {
        return OldFolders.prepare(scenario, 3, form, mode, "stopped", directives);
    }

    @ParameterizedTest
    @CsvSource({
        "SHARDED, ASYNC, node-id, node-id is damaged",
        "SHARDED, RAFT, departures, departures is damaged",
        "REPLICATED, ASYNC, cluster, cluster is damaged",
        "SHARDED, ASYNC, cluster-state, cluster-state is damaged",
        "SHARDED, ASYNC, .*base.rdb, base.rdb is damaged",
        "SHARDED, ASYNC, .*incr.aof, incr.aof",
        "SHARDED, RAFT, .*\\.rdb, .rdb is damaged",
        "SHARDED, RAFT, raft-.*log, is damaged at offset",
        "REPLICATED, ASYNC, .*\\.rdb, .rdb is damaged",
        "REPLICATED, ASYNC, raft-.*log, is damaged at offset"
    })
    void aDamagedFolderIsRefusedAndStaysAsItIs(Form form, Mode mode, String name, String cause) throws IOException {
        Cluster cluster = prepare(form, mode, "appendonly " + (mode == Mode.ASYNC ? "yes" : "no"));
        Machine node = cluster.node(0);
        try (Stream<Path> files = Files.walk(folderOf(node))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.getFileName().toString().matches(name)) {
                    damage(file);
                }
            }
        }
        assertRefusedWithoutChange(cluster, node, cause);
    }

    @ParameterizedTest
    @CsvSource({"node-id, node-id is missing", "raft/cluster, cluster is damaged or missing"})
    void aFolderThatLacksAFileIsRefusedAndStaysAsItIs(String file, String cause) throws IOException {
        Cluster cluster = prepare(Form.SHARDED, Mode.RAFT);
        Files.delete(folderOf(cluster.node(0)).resolve(file));
        assertRefusedWithoutChange(cluster, cluster.node(0), cause);
    }

    @Test
    void damagedAddressesOfPeersAreRefusedAndStayAsTheyAre() throws IOException {
        Cluster cluster = prepare(Form.SHARDED, Mode.ASYNC, "appendonly yes");
        Files.writeString(folderOf(cluster.node(0)).resolve("peers"), "no address", StandardOpenOption.APPEND);
        assertRefusedWithoutChange(cluster, cluster.node(0), "peers is damaged");
    }

    @Test
    void theLogOfAnotherNodeIsRefusedAndStaysAsItIs() throws IOException {
        Cluster cluster = prepare(Form.REPLICATED, Mode.ASYNC);
        Files.write(
                folderOf(cluster.node(0)).resolve("node-id"),
                Files.readAllBytes(folderOf(cluster.node(1)).resolve("node-id")));
        assertRefusedWithoutChange(cluster, cluster.node(0), "belongs to another node");
    }

    @Test
    void aRecoveryTakesTheGroupOfADamagedCheckpointFromAnotherFolder() throws IOException {
        Cluster lost = prepare(Form.SHARDED, Mode.RAFT);
        try (Stream<Path> checkpoints = Files.list(folderOf(lost.node(0)).resolve("raft/checkpoints"))) {
            damage(checkpoints.findAny().orElseThrow());
        }
        assertAllKeys(OldFolders.recover(scenario, lost.node(0), lost.node(1)));
    }

    /** Changes a byte after the label and the header. Near the end, it would look like an interrupted write. */
    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[Math.min(bytes.length / 2, 600)] ^= (byte) 0x80;
        Files.write(file, bytes);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDED", "REPLICATED"})
    void aFullDiskLeavesTheFolderAsItIsUntilThereIsRoom(Form form) {
        Cluster cluster = prepare(form, Mode.RAFT);
        Machine node = cluster.node(0);
        for (long freeBytes : List.of(0L, 20_000L, 1_100_000L)) {
            Runnable free = node.fillDisk(freeBytes);
            assertRefusedWithoutChange(cluster, node, "the disk has no room");
            free.run();
        }
        OldFolders.start(cluster);
        assertAllKeys(cluster);
    }

    private static void assertRefusedWithoutChange(Cluster cluster, Machine node, String cause) {
        Map<String, Long> before = checksumsOf(folderOf(node));
        node.start();
        cluster.eventually(() -> node.exit() != null);
        String sentence = node.exit().reason();
        assertTrue(sentence.contains(cause), sentence);
        assertEquals(before, checksumsOf(folderOf(node)));
    }

    /** The nodes migrate apart. Two of them then replay their logs from the third one. */
    @ParameterizedTest
    @EnumSource(names = {"SHARDED", "REPLICATED"})
    void nodesWithLogsOfDifferentLengthsAgree(Form form) throws IOException {
        Cluster cluster = OldFolders.prepare(scenario, 3, form, Mode.RAFT, "killed");
        for (Machine node : cluster.nodes().subList(1, 3)) {
            changeLog(node, form, groupOf(form, "{a}"), state -> {
                List<Entry> entries = state.entries();
                return List.of(entries.get(entries.size() / 2)); // an entry replaces all after it
            });
        }
        cluster.node(0).start();
        cluster.node(1).start();
        assertEquals(bulk("42"), cluster.route("GET", "{a}old:counter"));
        cluster.node(2).start();
        cluster.awaitWhole();
        cluster.assertEqualCopies();
        assertAllKeys(cluster);
    }

    @Test
    void aRecordWithAWholeSlotReplacesItsKeys() throws IOException {
        Cluster cluster = prepare(Form.SHARDED, Mode.RAFT);
        for (Machine node : cluster.nodes()) {
            changeLog(
                    node,
                    Form.SHARDED,
                    groupOf(Form.SHARDED, "{t}"),
                    state -> appended(state, SET_IN_SLOT, WHOLE_SLOT));
        }
        OldFolders.start(cluster);
        assertEquals(integer(0), cluster.route("EXISTS", "{t}gone", "{t}set"));
        assertEquals(bulk("value"), cluster.route("GET", "{t}string"));
        assertEquals(integer(9999999999999L), cluster.route("PEXPIRETIME", "{t}string"));
        assertEquals(integer(1), OldFolders.ask(cluster, 3, "SISMEMBER", "{t}set", "member"));
        cluster.assertEqualCopies();
    }

    @Test
    void scriptsAndTheKeysOfARollbackKeepTheirPlacesInTheLog() throws IOException {
        Cluster cluster = prepare(Form.REPLICATED, Mode.RAFT);
        for (Machine node : cluster.nodes()) {
            changeLog(node, Form.REPLICATED, 0, state -> {
                long offset = lastOffsetOf(state);
                return appended(
                        state,
                        "03%016x08%s".formatted(offset + 1, hex("return 1")), // SCRIPT
                        "04%016x".formatted(offset + 2), // SCRIPT_FLUSH
                        "02%016x%016x00".formatted(offset + 3, 77), // KEY_STATES
                        "03%016x08%s".formatted(offset + 4, hex("return 2")));
            });
        }
        OldFolders.start(cluster);
        String ofOne = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
        String ofTwo = "7f923f79fe76194c868d7e1d0820de36700eb649";
        assertEquals(
                List.of(integer(0), integer(1)),
                cluster.route("SCRIPT", "EXISTS", ofOne, ofTwo).asList());
        assertAllKeys(cluster);
    }

    @Test
    void aNodeThatNoClusterHadAcceptedStarts() throws IOException {
        Cluster cluster = scenario.prepare(Form.SHARDED, Mode.ASYNC, 1);
        Path folder = Files.createDirectories(folderOf(cluster.node(0)));
        Files.writeString(folder.resolve("node-id"), "#rondo-format node-id 1\n" + "a".repeat(40) + "\n");
        Files.createFile(folder.resolve("unjoined"));
        OldFolders.start(cluster);
        assertEquals(bulk("a".repeat(40)), cluster.route("CLUSTER", "MYID"));
    }

    private static int groupOf(Form form, String key) {
        return form == Form.REPLICATED ? 0 : SlotGroups.of(Cluster.slotOf(key));
    }

    /** Both versions have the same WAL around their records. */
    private static void changeLog(Machine node, Form form, int group, Function<StoredState, List<Entry>> entries)
            throws IOException {
        Path log = folderOf(node).resolve(form == Form.REPLICATED ? "replicated/log" : "raft/log");
        WalContents old = WalContents.read(log);
        try (WriteAheadLog wal = WriteAheadLog.open(
                NodeRuntime.system(), log, old.cluster(), old.member().node())) {
            wal.write(List.of(
                    GroupStore.Step.appending(group, entries.apply(old.groups().get(group)))));
        }
    }

    /** One entry with these records, in the term of the last one. */
    private static List<Entry> appended(StoredState state, String... records) {
        ByteBuffer bytes = ByteBuffer.allocate(1024);
        Stream.of(records)
                .map(HexFormat.of()::parseHex)
                .forEach(each -> bytes.putInt(each.length).put(each));
        return List.of(
                new Entry(state.lastIndex() + 1, state.entries().getLast().term(), new Entry.Command(bytes.flip())));
    }

    private static long lastOffsetOf(StoredState state) {
        long offset = 0;
        for (Entry entry : state.entries()) {
            if (entry.content() instanceof Entry.Command command) {
                for (ByteBuffer record : Records.of(List.of(command.bytes()))) {
                    offset = record.getLong(1);
                }
            }
        }
        return offset;
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(ISO_8859_1));
    }
}
