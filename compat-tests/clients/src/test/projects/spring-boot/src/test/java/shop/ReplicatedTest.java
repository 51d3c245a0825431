package shop;

import static org.junit.jupiter.api.Assertions.*;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.junit.*;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;

@SpringBootTest
@RondoTest(form = Form.REPLICATED, directives = "requirepass secret")
class ReplicatedTest {
    @Test
    void cartsOutliveThePrimary(@Autowired StringRedisTemplate redis, LocalCluster rondo) {
        redis.opsForValue().set("cart", "tea");
        rondo.kill(rondo.primary());
        rondo.primary();
        assertEquals("tea", redis.opsForValue().get("cart"));
    }
}
