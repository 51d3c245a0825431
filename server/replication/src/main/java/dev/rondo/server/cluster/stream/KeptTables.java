package dev.rondo.server.cluster.stream;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.table.SlotDisk;
import dev.rondo.server.cluster.table.SlotTableFile;
import dev.rondo.server.config.StartException;
import java.nio.file.Path;

/** Keeps the newest slot table in the data folder, while the AOF keeps the slots. Thread-safe. */
final class KeptTables {
    private static final long RETRY_MS = 500;

    private final ClusterService cluster;
    private final SlotDisk disk;
    private final SlotTableFile file;
    private volatile boolean hasBegun;

    KeptTables(ClusterService cluster, Path folder, SlotDisk disk) throws StartException {
        this.cluster = cluster;
        this.disk = disk;
        this.file = SlotTableFile.load(folder);
        if (!disk.isOn()) {
            file.forget();
        }
    }

    /** The table that a node begins with if it has loaded its slots from disk. */
    SlotTable known() {
        return file.table();
    }

    /**
     * Keeps the first table, before clients are served. After a crash, a slot counts as lost if the table has it and
     * the AOF does not. And without the table, the node would not wait for other nodes.
     */
    void begin() {
        disk.flush();
        keep();
        hasBegun = true;
        keepSoon(); // a table may have come meanwhile
        cluster.tasks().repeat(this::keep, RETRY_MS); // after an error, or when the AOF is switched on
    }

    void keepSoon() {
        if (hasBegun) {
            cluster.tasks().after(0, this::keep);
        }
    }

    private void keep() {
        SlotTable now = cluster.table();
        if (disk.isOn() && now.member(cluster.self().id()) != null) { // any other one may be that of another cluster
            file.keep(now);
        }
    }
}
