package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The commands whose replies come from many parts of a node. */
class SingleServerTest {
    @AutoClose
    private final PlainNode node = PlainNode.shadowed();

    private final WireClient client = node.connect();

    @Test
    void theFieldsOfInfoTellTheTruth() {
        client.call("SET", "a", "1");
        client.call("SET", "b", "1", "EX", "100");
        client.call("GET", "a");
        client.call("GET", "missing");
        Map<String, Map<String, String>> info = InfoSections.of(client, "everything");
        Map<String, String> server = info.get("Server");
        assertEquals("8.8.0", server.get("redis_version"));
        assertEquals("standalone", server.get("redis_mode"));
        assertEquals(Long.toString(ProcessHandle.current().pid()), server.get("process_id"));
        assertEquals(Integer.toString(node.port()), server.get("tcp_port"));
        assertEquals("name=tcp,bind=127.0.0.1,port=" + node.port(), server.get("listener0"));
        assertTrue(server.get("run_id").matches("[0-9a-f]{40}"));
        assertEquals("1", info.get("Clients").get("connected_clients"));
        Map<String, String> memory = info.get("Memory");
        assertTrue(Long.parseLong(memory.get("used_memory")) > 0);
        assertTrue(Long.parseLong(memory.get("used_memory_rss")) > 0);
        assertTrue(Long.parseLong(memory.get("used_memory_peak")) >= Long.parseLong(memory.get("used_memory")));
        Map<String, String> stats = info.get("Stats");
        assertEquals("1", stats.get("keyspace_hits"));
        assertEquals("1", stats.get("keyspace_misses"));
        assertEquals("1", stats.get("total_connections_received"));
        assertTrue(Long.parseLong(stats.get("total_net_input_bytes")) > 50);
        assertTrue(Long.parseLong(stats.get("total_reads_processed")) > 1);
        assertTrue(Long.parseLong(stats.get("total_writes_processed")) > 1);
        assertEquals("master", info.get("Replication").get("role"));
        assertEquals("0", info.get("Cluster").get("cluster_enabled"));
        assertTrue(
                info.get("Keyspace").get("db0").matches("keys=2,expires=1,avg_ttl=\\d+"),
                info.get("Keyspace").get("db0"));
    }

    /** The exporter of Prometheus, the Datadog agent and Telegraf read them. */
    @Test
    void fieldsThatMonitoringAgentsReadAreThere() {
        Map<String, String> all = new LinkedHashMap<>();
        InfoSections.of(client).values().forEach(all::putAll);
        List<String> wanted = List.of(
                "active_defrag_running",
                "active_defrag_hits",
                "aof_last_write_status",
                "client_recent_max_input_buffer",
                "expire_cycle_cpu_milliseconds",
                "expired_time_cap_reached_count",
                "latest_fork_usec",
                "mem_aof_buffer",
                "mem_replication_backlog",
                "migrate_cached_sockets",
                "rdb_last_bgsave_time_sec",
                "repl_backlog_histlen",
                "repl_backlog_size",
                "slave_expires_tracked_keys",
                "used_memory_startup");
        assertEquals(
                List.of(),
                wanted.stream().filter(name -> !all.containsKey(name)).toList());
    }

    @Test
    void nothingIsEverInAnAppendOnlyFile() {
        assertEquals(
                new Err("ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled."),
                client.call("WAITAOF", "1", "0", "0"));
        assertEquals(List.of(0L, 0L), client.call("WAITAOF", "0", "0", "0"));
        assertEquals(List.of(0L, 0L), client.call("WAITAOF", "0", "1", "1"));
        client.call("MULTI");
        client.call("WAITAOF", "0", "1", "0");
        assertEquals(List.of(List.of(0L, 0L)), client.call("EXEC"));
        assertEquals(
                new Err("ERR value is out of range, value must between 0 and 1"),
                client.call("WAITAOF", "2", "0", "0"));
        assertEquals(new Err("ERR value is out of range, must be positive"), client.call("WAITAOF", "0", "-1", "0"));
        assertEquals(new Err("ERR timeout is negative"), client.call("WAITAOF", "0", "0", "-1"));
    }

    @Test
    void shutdownStopsTheNode() throws InterruptedException {
        client.send("SHUTDOWN", "NOSAVE");
        assertTrue(client.isClosedByServer());
        assertEquals(0, node.awaitStop());
    }

    @Test
    void nothingWasEverSaved() {
        client.call("SET", "key", "value");
        client.call("CONFIG", "RESETSTAT");
        client.call("DEL", "key", "none");
        String info = (String) client.call("INFO", "persistence");
        assertTrue(info.contains("rdb_changes_since_last_save:2\r\n"), info);
        assertTrue(info.contains("rdb_last_bgsave_status:ok\r\n"), info);
        assertTrue(info.contains("aof_enabled:0\r\n"), info);
    }

    @Test
    void waitDoesNotWaitInScripts() {
        assertEquals(0L, client.call("EVAL", "return redis.call('WAIT', 1, 0)", "0"));
    }

    @Test
    void waitIsGivenUpWithTheRequestsBehindItWhenTheClientClosesItsSide() {
        WireClient leaving = node.connect();
        leaving.sendTogether("SET a 3", "WAIT 1 0", "SET a 4");
        leaving.shutdownOutput();
        assertEquals("OK", leaving.read());
        assertTrue(leaving.isClosedByServer());
        assertEquals("3", client.call("GET", "a"));
    }

    @Test
    void aUserSeesNoKeysOfOtherDatabasesThroughSlotsOrReplication() {
        Err denied = new Err("NOPERM No permissions to access database");
        client.call("ACL", "SETUSER", "alice", "on", ">secret", "~*", "+@all", "db=2,1", "(db=3 ~* +select +get)");
        assertEquals("OK", client.call("AUTH", "alice", "secret"));
        assertEquals(denied, client.call("CLUSTER", "GETKEYSINSLOT", "1", "1"));
        assertEquals(denied, client.call("CLUSTER", "COUNTKEYSINSLOT", "1"));
        assertEquals("OK", client.call("SELECT", "1"));
        assertEquals(denied, client.call("SYNC"));
    }
}
