package dev.rondo.server.cluster;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.membership.security.ProtocolVersions;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link ClusterVersion} that this node uses. It follows the slot tables, but rises only after the data folder has
 * it. So no older release ever opens a folder with newer files. Thread-safe.
 */
public final class ClusterUpgrade {
    private static final Logger log = LoggerFactory.getLogger(ClusterUpgrade.class);

    /** Keeps the version in the data folder. */
    public interface Store {
        /** The versions of this release. The folder has one of them. */
        ProtocolVersions supported();

        /** Null if the node has never been a member of a cluster. */
        @Nullable ClusterVersion versionAtStart();

        /** Returns when the version is on disk. */
        void keep(ClusterVersion version) throws IOException;
    }

    private final Store store;
    private final Executor background;
    private final RateLimitedWarning failures;
    private volatile @Nullable ClusterVersion kept;
    private volatile ClusterVersion wanted;
    private boolean hasJoined; // confined to the membership thread

    /** @param background one thread that may wait for the disk */
    ClusterUpgrade(NodeRuntime runtime, Store store, Executor background) {
        this.failures =
                new RateLimitedWarning(runtime, log, "failed attempts to keep the cluster version in the data folder");
        this.background = background;
        this.store = store;
        this.kept = store.versionAtStart();
        this.wanted = supported().oldest();
    }

    ProtocolVersions supported() {
        return store.supported();
    }

    ClusterVersion version() {
        return requireNonNullElse(kept, supported().oldest());
    }

    /** Makes the bus report the version of the folder, and refuse older releases. */
    BusConfig applyTo(BusConfig config) {
        Map<String, String> settings = new HashMap<>(config.others());
        if (kept != null) {
            settings.put(ClusterSettings.VERSION, version().toString());
        }
        return config.withOthers(settings)
                .withSecurity(config.security().speaking(() -> supported().from(version())));
    }

    /** Takes the version of a table that names this node. Only for the membership thread. */
    void follow(ClusterVersion next) {
        if (next.allows(wanted)) {
            wanted = next;
        }
        if (!hasJoined) { // the rest of the start depends on the version
            hasJoined = true;
            catchUp();
        } else if (isBehind()) {
            background.execute(this::catchUp);
        }
    }

    /** Writes the version if the folder lacks it. The background thread repeats this, because the disk can fail. */
    void catchUp() {
        if (!isBehind()) {
            return;
        }
        ClusterVersion next = wanted;
        try {
            store.keep(next);
        } catch (IOException e) {
            failures.happened(e.toString());
            return;
        }
        if (kept != null) {
            log.info(
                    "The upgrade is finished: the cluster version is {}. Older releases are refused from now on", next);
        }
        kept = next;
    }

    private boolean isBehind() {
        return kept == null || !version().allows(wanted);
    }
}
