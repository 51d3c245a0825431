package shop;

import static org.junit.jupiter.api.Assertions.*;

import dev.rondo.server.junit.*;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.data.redis.test.autoconfigure.DataRedisTest;
import org.springframework.data.redis.core.StringRedisTemplate;

@DataRedisTest
@RondoTest(form = Form.SHARDED)
class ShardedTest {
    @Test
    void keysOfAllNodesAreThere(@Autowired StringRedisTemplate redis) {
        for (int i = 0; i < 50; i++) {
            assertEquals(1, redis.opsForValue().increment("visits:" + i));
        }
    }
}
