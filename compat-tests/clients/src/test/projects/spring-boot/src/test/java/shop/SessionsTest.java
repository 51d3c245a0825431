package shop;

import static org.junit.jupiter.api.Assertions.*;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.junit.*;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;

@SpringBootTest
@RondoTest
class SessionsTest {
    @Test
    void sessionsEnd(@Autowired StringRedisTemplate redis, LocalCluster rondo) {
        redis.opsForValue().set("session", "ada", Duration.ofMinutes(30));
        assertTrue(redis.hasKey("session"));
        rondo.clock().advance(Duration.ofHours(1));
        assertFalse(redis.hasKey("session"));
    }
}
