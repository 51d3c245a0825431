package dev.rondo.server.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.server.RondoServer;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.config.StartException;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;

class StreamImportTest {
    private static final CommandTable COMMANDS = new CommandTable(Commands.ofData(() -> Long.MAX_VALUE));

    private static List<SourceCommand> commands(String... lines) {
        return Stream.of(lines)
                .map(line -> new SourceCommand(
                        0, Stream.of(line.split(" ")).map(Ascii::bytes).toArray(byte[][]::new)))
                .toList();
    }

    @Test
    void aKeyOutlivesItsExpiryUntilItsRenewalArrives() throws IOException, StartException {
        try (RondoServer server =
                RondoServer.builder().set("cluster-enabled", "no").start()) {
            Remote target = new Remote(new HostAndPort("127.0.0.1", server.port()), null, null, null);
            try (KeyCopier copier = new KeyCopier(target, true);
                    StreamImport stream = new StreamImport(target, target, copier, COMMANDS);
                    RedisClient client = target.server(0)) {
                stream.apply(0, commands("SET renewed 41 PXAT 1", "SET over 1 EXAT 1", "SETEX relative 1000 v"));
                stream.apply(0, commands("MSETEX 2 a 1 b 2 NX PXAT 1", "PERSIST b"));
                stream.flush();
                stream.apply(0, commands("INCR renewed", "PEXPIREAT renewed 9000000000000 GT"));
                stream.flush();
                stream.cleanUp();

                assertEquals("42", client.get("renewed"));
                assertEquals(9_000_000_000_000L, client.pexpireTime("renewed"));
                assertEquals(Arrays.asList(null, "2"), client.mget("a", "b"));
                assertFalse(client.exists("over"));
                assertEquals(1000, (double) client.ttl("relative"), 500);
                assertThrows(UnfollowableException.class, () -> stream.apply(0, commands("FLUSHALL")));
            }
        }
    }

    private static Remote at(int port) {
        return new Remote(new HostAndPort("127.0.0.1", port), null, null, null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteWithoutAReplyRunsOnce(boolean arrivesLate) throws Exception {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                BreakingProxy proxy = new BreakingProxy(server.port(), arrivesLate);
                TargetWriter writer = new TargetWriter(at(proxy.port()), COMMANDS);
                RedisClient client = at(server.port()).server(0)) {
            commands("INCR n").forEach(writer::add);
            writer.flush();
            proxy.deliver();
            writer.checkCounters();
            writer.removeCounters();

            assertEquals("1", client.get("n"));
            assertEquals(Set.of("n"), client.keys("*"));
        }
    }

    @Test
    void aTargetThatHasLostAcknowledgedWritesIsNoticed() throws IOException, StartException {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                TargetWriter writer = new TargetWriter(at(server.port()), COMMANDS);
                RedisClient client = at(server.port()).server(0)) {
            commands("INCR n").forEach(writer::add);
            writer.flush();
            client.flushAll();
            assertThrows(UnfollowableException.class, writer::checkCounters);
        }
    }
}
