package dev.rondo.server.command.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.InfoSections;
import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users name or say adds no line and no field to a reply that consists of lines. */
class UsersTextTest {
    private final PlainEngine engine = new PlainEngine();
    private final WireClient client = engine.connect();

    @AfterEach
    void stop() {
        engine.close();
    }

    private String text(String... request) {
        return String.valueOf(client.call(request));
    }

    private void assertRefused(String reason, String... request) {
        String reply = text(request);
        assertTrue(reply.contains(reason), reply);
    }

    /** The expected lines are those of Redis. */
    @Test
    void anErrorOfAScriptIsOneFieldOfInfo() {
        for (String error : List.of("failed\r\nrole:slave x", "-A#B:C x", "-" + "L".repeat(31) + " x")) {
            client.call("EVAL", "return redis.error_reply(ARGV[1])", "0", error);
        }
        client.call("EVAL", "return {err=ARGV[1]}", "0", "R\nrole:slave x");
        client.call("EVAL", "return {err=ARGV[1]}", "0", "role:slave\r\n");
        assertEquals("""
                # Errorstats\r
                errorstat_A_B_C:count=1\r
                errorstat_ERR:count=2\r
                errorstat_R:count=1\r
                errorstat_failed:count=1\r
                """, text("INFO", "errorstats"));
    }

    @Test
    void aSettingIsOneFieldOfInfoAndKeepsItsLetters() {
        client.call("CONFIG", "SET", "availability-zone", Ascii.utf8("Łódź\r\nrole:slave"));
        Map<String, String> server = InfoSections.of(client, "server").get("Server");
        assertEquals(Ascii.utf8("Łódź__role:slave"), server.get("availability_zone"));
        assertTrue(text("HELLO").contains(Ascii.utf8("Łódź\r\nrole:slave")));
    }

    @Test
    void aClientIsOneLineOfClientList() {
        String forged = "a\nid=9";
        assertRefused("cannot contain spaces, newlines", "CLIENT", "SETNAME", forged);
        assertRefused("cannot contain spaces, newlines", "HELLO", "2", "SETNAME", forged);
        assertRefused("cannot contain spaces, newlines", "CLIENT", "SETINFO", "lib-name", forged);
        assertRefused("cannot contain spaces, newlines", "CLIENT", "SETINFO", "lib-ver", forged);
        assertEquals("OK", text("ACL", "SETUSER", "a\034id=9", "on", "nopass", "+@all"));
        assertEquals("OK", text("AUTH", "a\034id=9", "any"));
        try (WireClient other = engine.connect()) {
            other.call(forged);
            List<String> lines = text("CLIENT", "LIST").lines().toList();
            assertEquals(2, lines.size());
            assertTrue(lines.getFirst().contains(" cmd=client|list user=a_id=9 "), lines::toString);
            assertTrue(lines.getLast().contains(" cmd=NULL user=default "), lines::toString);
        }
    }

    @Test
    void aUserIsOneLineOfAclList() {
        assertRefused("Usernames can't contain spaces", "ACL", "SETUSER", "a\nuser");
        for (String rule : List.of("~a\nb", "%R~a\rb", "&a\nb", "(~a\nb)", "+select|a\nb")) {
            client.call("ACL", "SETUSER", "ann", rule);
        }
        assertEquals(1, text("ACL", "LIST").lines().count());
    }

    @Test
    void anErrorOrAStatusIsOneReply() {
        assertRefused("unknown command 'a  +OK'", "a\r\n+OK");
        assertEquals("a  +OK", text("EVAL", "return redis.status_reply(ARGV[1])", "0", "a\r\n+OK"));
        assertEquals("PONG", text("PING"));
    }

    /** The address is a word of CLUSTER NODES, of MOVED, and of the sentinel's events. */
    @ParameterizedTest
    @ValueSource(strings = {"ip", "hostname", "client-ipv4", "client-ipv6"})
    void anAnnouncedAddressIsOneWord(String kind) throws ConfigException {
        String name = "cluster-announce-" + kind;
        for (String address : List.of("10.0.0.1", "fe80::1%eth0", "shop_redis-1.example.org", "")) {
            new Config().set(name, address);
        }
        for (String forged : List.of("a\nb", "a b", "a,port=1", "a@1")) {
            assertThrows(ConfigException.class, () -> new Config().set(name, forged));
        }
    }
}
