package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.security.ProtocolVersions;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterUpgradeTest {
    private static final ClusterVersion OLD = ClusterVersion.CURRENT;
    private static final ClusterVersion NEXT = new ClusterVersion(OLD.number() + 1);

    private final List<Runnable> background = new ArrayList<>();
    private final ClusterUpgrade upgrade = new ClusterUpgrade(NodeRuntime.system(), new Disk(), background::add);
    private boolean isDiskFull;

    private final class Disk implements ClusterUpgrade.Store {
        @Override
        public ProtocolVersions supported() {
            return new ProtocolVersions(OLD.number(), NEXT.number());
        }

        @Override
        public ClusterVersion versionAtStart() {
            return OLD;
        }

        @Override
        public void keep(ClusterVersion version) throws IOException {
            if (isDiskFull) {
                throw new IOException("No space left on device");
            }
        }
    }

    @Test
    void aNodeUsesANewVersionOnlyWhenItsFolderHasItAndNeverGoesBack() {
        isDiskFull = true;
        upgrade.follow(NEXT);
        assertEquals(OLD, upgrade.version());

        isDiskFull = false;
        upgrade.catchUp();
        upgrade.follow(OLD);
        upgrade.catchUp();
        assertEquals(NEXT, upgrade.version());
    }

    @Test
    void aNodeHasTheVersionOfItsFirstTableAtOnce() {
        upgrade.follow(NEXT);
        assertEquals(NEXT, upgrade.version());
    }

    @Test
    void laterTablesDoNotWaitForTheDisk() {
        upgrade.follow(OLD);
        upgrade.follow(NEXT);
        assertEquals(OLD, upgrade.version());

        background.forEach(Runnable::run);
        assertEquals(NEXT, upgrade.version());
    }
}
