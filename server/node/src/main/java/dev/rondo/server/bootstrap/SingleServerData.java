package dev.rondo.server.bootstrap;

import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.bootstrap.state.ClusterState;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Directive;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.RaftFolder;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.AofReplayer;
import dev.rondo.server.persistence.Storage;
import dev.rondo.server.persistence.snapshot.ServedSnapshot;
import dev.rondo.server.persistence.snapshot.SnapshotSource;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the snapshot or AOF of a single server into the first checkpoint of a replicated one. The old files stay. It
 * runs only when this node founds the group, so a node that is refused has not spread any of its function libraries.
 */
record SingleServerData(CoreParts core, ClusterState state) implements RaftFolder.CheckpointSource {
    private static final Logger log = LoggerFactory.getLogger(SingleServerData.class);

    /** Whether the node has such files, and has never belonged to a group. */
    static boolean exists(Config config) {
        return config.form() == Form.REPLICATED
                && !GroupScheme.ONE_GROUP.folderIn(folder(config)).hasCluster()
                && (hasAof(config) || has(config, Config.DB_FILENAME));
    }

    private static Path folder(Config config) {
        return config.dir();
    }

    static boolean hasAof(Config config) {
        return has(config, Config.APPEND_DIR_NAME) || has(config, Config.APPEND_FILENAME);
    }

    private static boolean has(Config config, Directive<String> name) {
        return Files.exists(folder(config).resolve(config.get(name)));
    }

    @Override
    public void write(int group, Path file) throws IOException {
        Config config = core.config;
        SnapshotSource source = core.snapshotSource;
        Databases keys =
                new Databases(core.runtime, config.get(Config.DATABASES), Slot.Role.PRIMARY, core.databases.types());
        keys.hideKeysWhile(() -> config.get(Config.HIDE_USER_DATA));
        log.info("Converting the data of this server. All nodes wait for that");
        load(keys);
        if (!source.libraries().isEmpty()) {
            state.keepLoadedLibraries();
        }
        try (ServedSnapshot snapshot = ServedSnapshot.takeAll(keys, source);
                FileChannel channel = FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        SecretFile.ownerOnly(folder(config)))) {
            snapshot.write(channel, config);
            channel.force(true);
            log.info(
                    "The group begins with the {} keys of this server. It does not use the old files", snapshot.keys());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("stopped while the data was converted", e);
        }
    }

    private void load(Databases keys) throws IOException {
        Config config = core.config;
        SnapshotSource source = core.snapshotSource;
        Config single = new Config();
        single.correct(Config.CLUSTER_ENABLED, false);
        Stream.of(Config.DB_FILENAME, Config.APPEND_DIR_NAME, Config.APPEND_FILENAME)
                .forEach(name -> single.correct(name, config.get(name)));
        single.correct(Config.LOAD_TRUNCATED_LOG, config.get(Config.LOAD_TRUNCATED_LOG));
        single.correct(Config.APPEND_ONLY, hasAof(config));
        Storage storage = new Storage(single, folder(config), keys, source, isBehind -> {});
        try {
            storage.load(new AofReplayer(core.node(), keys), source.nowMs());
        } catch (StartException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            storage.endWithoutSaving();
            storage.close();
        }
    }
}
