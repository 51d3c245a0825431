package dev.rondo.compat.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.compat.checks.PlainClient;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.disk.SimulatedDisk;
import dev.rondo.server.backup.store.BackupManifest;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.Progress;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.rdb.RdbFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Reads the scheduled backups on a machine. One that has a manifest must be whole, whatever has happened meanwhile. */
final class BackupCheck {

    static final String FOLDER = "/backups";

    private BackupCheck() {}

    /** @param keepsTransactions whether the two keys that a client writes together must be equal */
    static List<String> flawsOn(Machine machine, boolean keepsTransactions) {
        List<String> flaws = new ArrayList<>();
        SimulatedDisk.Mount mount = machine.disk().mount((operation, path, bytes) -> {});
        Path folder = mount.files().getPath(FOLDER);
        try (BackupStore store = BackupStore.open(FOLDER, folder)) {
            for (String name : Files.isDirectory(folder) ? store.list("") : List.<String>of()) {
                if (Files.exists(folder.resolve(name).resolve(BackupManifest.FILE))) {
                    List<String> torn = tornTransactions(StoredBackup.open(store, name));
                    if (keepsTransactions && !torn.isEmpty()) {
                        flaws.add("The backup " + name + " on " + machine + " has half of a transaction: " + torn);
                    }
                }
            }
        } catch (IOException e) {
            flaws.add("A backup on " + machine + " can't be restored: " + e.getMessage());
        } finally {
            mount.close();
        }
        return flaws;
    }

    private static List<String> tornTransactions(StoredBackup backup) throws IOException {
        Map<String, Object> values = new TreeMap<>();
        RdbFileReader.Visitor visitor = (key, value, expireAtMs) -> values.put(new String(key, ISO_8859_1), value);
        backup.read(AllTypes.TYPES, visitor, Progress.NONE);
        return values.keySet().stream()
                .filter(key -> key.startsWith(PlainClient.PAIR_PREFIX) && key.matches(".*:[ab]"))
                .map(key -> key.substring(0, key.length() - 1))
                .filter(pair -> !Objects.deepEquals(values.get(pair + "a"), values.get(pair + "b")))
                .toList();
    }
}
