package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.ClusterVersion;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ClusterUpgradeTest {
    private boolean isDiskFull = true;
    private int rises;

    @Test
    void aNodeUsesANewVersionOnlyWhenItsFolderHasItAndNeverGoesBack() {
        ClusterUpgrade upgrade = new ClusterUpgrade(new ClusterUpgrade.Store() {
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
        });
        upgrade.whenRisen(() -> rises++);

        upgrade.follow(ClusterVersion.V2);
        assertEquals(ClusterVersion.V1, upgrade.version());

        isDiskFull = false;
        upgrade.retry(Runnable::run);
        upgrade.follow(ClusterVersion.V1);
        assertEquals(ClusterVersion.V2, upgrade.version());
        assertEquals(1, rises);
    }
}
