import static org.junit.jupiter.api.Assertions.*;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.junit.RondoTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

@RondoTest
class SessionsTest {
    @Test
    void sessionsEnd(LocalCluster rondo) {
        try (Jedis redis = new Jedis("127.0.0.1", rondo.port())) {
            redis.setex("session", 1800, "ada");
            rondo.clock().advance(Duration.ofHours(1));
            assertNull(redis.get("session"));
        }
    }
}
