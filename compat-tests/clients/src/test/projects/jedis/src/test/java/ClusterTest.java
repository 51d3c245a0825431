import static org.junit.jupiter.api.Assertions.*;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.junit.*;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisCluster;

@RondoTest(form = Form.SHARDED)
class ClusterTest {
    @Test
    void visitsSurviveTheirNode(LocalCluster rondo) {
        try (JedisCluster redis = new JedisCluster(HostAndPort.from(rondo.address()))) {
            redis.eval("redis.log(redis.LOG_WARNING, 'SLF4J 1.7 is enough') redis.call('SET', KEYS[1], 1)", 1, "visits");
            rondo.kill(rondo.primaryOf("visits"));
            assertEquals(2, redis.incr("visits"));
        }
    }

    @Test
    void noLibraryOfRondoIsOnTheClassPath() {
        for (String name : new String[] {
            "io.netty.channel.Channel", "com.google.protobuf.ByteString", "org.jgroups.JChannel", "ch.qos.logback.classic.Logger"
        }) {
            assertThrows(ClassNotFoundException.class, () -> Class.forName(name));
        }
    }
}
