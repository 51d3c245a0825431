package dev.rondo.server.types.string;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.PrimaryAndReplica;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.DataCommands;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compare-and-set. The replies are those of redis-server 8.8, and for DELIFEQ those of valkey-server 9.1, with these
 * exceptions:
 *
 * <ul>
 *   <li>redis-server sends two replies if a digest has the wrong length and GET is given.
 * </ul>
 */
class ComparisonCommandsTest {
    /**
     * Runs a command on a string, a number, a list and a missing key. Line ends in the reply are written as blanks.
     *
     * @param effect what replicas and the AOF get; null for nothing
     */
    private static void assertReplyAndEffect(String command, String reply, String effect) {
        PrimaryAndReplica nodes = new PrimaryAndReplica();
        nodes.runAll("SET {t}k old EX 100; SET {t}n 12; RPUSH {t}l a");
        nodes.effects.clear();
        assertEquals(reply, nodes.run(command.split(" ")).strip().replace("\r\n", " "));
        assertEquals(effect == null ? List.of() : List.of(effect), nodes.effects);
        nodes.assertSameKeys();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SET {t}k new IFEQ old                     | +OK    | SET {t}k new
            SET {t}k new ifeq old GET                 | $3 old | SET {t}k new
            SET {t}k new IFEQ old EX 10               | +OK    | SET {t}k new PXAT 1700000010000
            SET {t}k new KEEPTTL IFEQ old             | +OK    | SET {t}k new KEEPTTL
            SET {t}k new IFEQ other IFEQ old          | +OK    | SET {t}k new
            SET {t}k new IFEQ OLD                     | $-1    |
            SET {t}k new IFEQ other GET               | $3 old |
            SET {t}m new IFEQ old                     | $-1    |
            SET {t}m new IFEQ old GET                 | $-1    |
            SET {t}n 13 IFEQ 12                       | +OK    | SET {t}n 13
            SET {t}n 13 IFEQ 012                      | $-1    |
            SET {t}k new IFNE other                   | +OK    | SET {t}k new
            SET {t}k new IFNE other GET               | $3 old | SET {t}k new
            SET {t}k new IFNE old                     | $-1    |
            SET {t}k new IFNE old GET                 | $3 old |
            SET {t}m new IFNE old                     | +OK    | SET {t}m new
            SET {t}m new IFNE old GET PX 5            | $-1    | SET {t}m new PXAT 1700000000005
            SET {t}k new IFDEQ 0f3ca07a8cc8bf40       | +OK    | SET {t}k new
            SET {t}k new IFDEQ 0000000000000000       | $-1    |
            SET {t}k new IFDEQ 0000000000000000 GET   | $3 old |
            SET {t}m new IFDEQ 0000000000000000       | $-1    |
            SET {t}m new IFDEQ short                  | $-1    |
            SET {t}k new IFDNE 0000000000000000       | +OK    | SET {t}k new
            SET {t}k new IFDNE not-hexadecimal!       | +OK    | SET {t}k new
            SET {t}k new IFDNE 0F3CA07A8CC8BF40       | $-1    |
            SET {t}m new IFDNE short                  | +OK    | SET {t}m new
            """)
    void setHasConditionsOnTheValue(String command, String reply, String effect) {
        assertReplyAndEffect(command, reply, effect);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DELEX {t}k                        | :1    | DEL {t}k
            DELEX {t}l                        | :1    | DEL {t}l
            DELEX {t}m                        | :0    |
            DELEX {t}k IFEQ old               | :1    | DEL {t}k
            DELEX {t}k ifeq other             | :0    |
            DELEX {t}m IFEQ old               | :0    |
            DELEX {t}n IFEQ 12                | :1    | DEL {t}n
            DELEX {t}k IFNE other             | :1    | DEL {t}k
            DELEX {t}k IFNE old               | :0    |
            DELEX {t}m IFNE old               | :0    |
            DELEX {t}k IFDEQ 0F3CA07A8CC8BF40 | :1    | DEL {t}k
            DELEX {t}k IFDEQ 0000000000000000 | :0    |
            DELEX {t}k IFDNE 0000000000000000 | :1    | DEL {t}k
            DELEX {t}k IFDNE 0f3ca07a8cc8bf40 | :0    |
            DELEX {t}m IFDNE short            | :0    |
            DELEX {t}m junk old               | :0    |
            DELIFEQ {t}k old                  | :1    | DEL {t}k
            DELIFEQ {t}k other                | :0    |
            DELIFEQ {t}m old                  | :0    |
            DELIFEQ {t}n 12                   | :1    | DEL {t}n
            DIGEST {t}k                       | $16 0f3ca07a8cc8bf40 |
            DIGEST {t}n                       | $16 7ecd2e572c949f74 |
            DIGEST {t}m                       | $-1   |
            """)
    void keysAreDeletedOnConditions(String command, String reply, String effect) {
        assertReplyAndEffect(command, reply, effect);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SET {t}k new IFEQ             | ERR syntax error
            SET {t}k new NX IFNE old      | ERR syntax error
            SET {t}k new XX IFDEQ old     | ERR syntax error
            SET {t}k new IFEQ old IFNE a  | ERR syntax error
            GETEX {t}k IFEQ old           | ERR syntax error
            SET {t}k new IFEQ old EX 0    | ERR invalid expire time in 'set' command
            SET {t}k new IFDEQ short      | ERR must be exactly 16 hexadecimal characters
            SET {t}k new IFDNE short GET  | ERR must be exactly 16 hexadecimal characters
            SET {t}l new IFEQ a           | WRONGTYPE Operation against a key holding the wrong kind of value
            SET {t}l new IFNE a           | WRONGTYPE Operation against a key holding the wrong kind of value
            SET {t}l new IFDEQ short      | WRONGTYPE Operation against a key holding the wrong kind of value
            SET {t}l new IFEQ a GET       | WRONGTYPE Operation against a key holding the wrong kind of value
            DELEX {t}k IFEQ               | ERR wrong number of arguments for 'delex' command
            DELEX {t}m IFEQ old old       | ERR wrong number of arguments for 'delex' command
            DELEX {t}k junk old           | ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE
            DELEX {t}k IFDEQ short        | ERR must be exactly 16 hexadecimal characters
            DELEX {t}l IFEQ a             | ERR Key should be of string type if conditions are specified
            DELEX {t}l junk a             | ERR Key should be of string type if conditions are specified
            DELIFEQ {t}l a                | WRONGTYPE Operation against a key holding the wrong kind of value
            DIGEST {t}l                   | WRONGTYPE Operation against a key holding the wrong kind of value
            """)
    void mistakesAreTheOnlyReplyAndChangeNothing(String command, String error) {
        assertReplyAndEffect(command, "-" + error, null);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SET k v                | OW update
            SET k v IFEQ a         | RW update
            SET k v IFDNE a GET    | RW access update
            DELEX k                | RM delete
            DELEX k IFNE a         | RW delete
            DELIFEQ k a            | RM delete
            DIGEST k               | RO access
            """)
    void permissionsDependOnTheCondition(String request, String flags) {
        byte[][] arguments = Stream.of(request.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
        CommandSpec spec = new CommandTable(DataCommands.classic()).named(arguments);
        assertEquals(List.of(flags.split(" ")), spec.keyFlags(spec.keySpecs().get(0), arguments));
    }
}
