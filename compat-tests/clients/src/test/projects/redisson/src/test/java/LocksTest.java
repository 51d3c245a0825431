import static org.junit.jupiter.api.Assertions.*;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.junit.*;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

@RondoTest(form = Form.REPLICATED)
class LocksTest {
    @Test
    void aLeaseEnds(LocalCluster rondo) {
        Config config = new Config();
        config.useSingleServer().setAddress("redis://" + rondo.address());
        RedissonClient redisson = Redisson.create(config);
        try {
            RLock lock = redisson.getLock("report");
            lock.lock(10, TimeUnit.MINUTES);
            assertTrue(lock.isLocked());
            rondo.clock().advance(Duration.ofMinutes(11));
            assertFalse(lock.isLocked());
        } finally {
            redisson.shutdown();
        }
    }
}
