package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.ClusterVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterUpgradeTest {
    private final List<Runnable> background = new ArrayList<>();
    private final ClusterUpgrade upgrade = new ClusterUpgrade(new Disk(), background::add);
    private boolean isDiskFull;

    private final class Disk implements ClusterUpgrade.Store {
        @Override
        public ClusterVersion versionAtStart() {
            return ClusterVersion.V1;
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
        upgrade.follow(ClusterVersion.V2);
        assertEquals(ClusterVersion.V1, upgrade.version());

        isDiskFull = false;
        upgrade.catchUp();
        upgrade.follow(ClusterVersion.V1);
        upgrade.catchUp();
        assertEquals(ClusterVersion.V2, upgrade.version());
    }

    @Test
    void aNodeHasTheVersionOfItsFirstTableAtOnce() {
        upgrade.follow(ClusterVersion.V2);
        assertEquals(ClusterVersion.V2, upgrade.version());
    }

    @Test
    void laterTablesDoNotWaitForTheDisk() {
        upgrade.follow(ClusterVersion.V1);
        upgrade.follow(ClusterVersion.V2);
        assertEquals(ClusterVersion.V1, upgrade.version());

        background.forEach(Runnable::run);
        assertEquals(ClusterVersion.V2, upgrade.version());
    }
}
