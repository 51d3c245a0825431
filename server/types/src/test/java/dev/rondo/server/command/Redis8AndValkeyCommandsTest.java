package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands and options since Redis 7.2, also for machines without Redis 8 or Valkey. "@" stands for a hash tag. */
class Redis8AndValkeyCommandsTest {
    private final PrimaryAndReplica pair = new PrimaryAndReplica();

    /** Returns the words of the last reply. */
    private String run(String requests) {
        String reply = "";
        for (String request : requests.replace("@", "{t}").split("; ", -1)) {
            reply = pair.run(request.split(" "));
        }
        return reply.replace("$-1", "nil")
                .replaceAll("[*$]\\d+\r\n|(?m)^:", "")
                .replace("\r\n", " ")
                .strip();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HSETEX @h FIELDS 1 a 1 EX 9; HSETEX @h KEEPTTL FIELDS 2 a 2 b 2; HTTL @h FIELDS 2 a b | 9 -1
            HSET @h a 1; HSETEX @h FNX FIELDS 2 b 2 a 2; HSETEX @h FXX FIELDS 2 a 3 b 3; HVALS @h | 1
            HSETEX @h XX FIELDS 1 a 1; HSETEX @h NX FIELDS 1 b 1; HSETEX @h NX FIELDS 1 c 1; HKEYS @h | b
            HSET @h a 1; HSETEX @h EX 0 FIELDS 2 a 1 b 1; EXISTS @h | 0
            HSET @h a 1 b 2; HGETEX @h EX 9 FIELDS 2 a b; HGETEX @h PERSIST FIELDS 1 b; HTTL @h FIELDS 2 a b | 9 -1
            HSET @h a 1 b 2; HGETDEL @h FIELDS 3 a a x | 1 nil nil
            HSET @h a 1; HSCAN @h 0 NOVALUES | 0 a
            MSETEX 2 @a 1 @b 2 EX 9; MSETEX 1 @b 3 XX KEEPTTL; TTL @b | 9
            SET @a 1; MSETEX 2 @b 2 @a 2 NX; MGET @a @b | 1 nil
            INCREX @n BYINT 4 UBOUND 5; INCREX @n BYINT 4 UBOUND 5 | 4 0
            INCREX @n BYINT 4; INCREX @n BYINT 9223372036854775807 UBOUND 5 SATURATE | 5 1
            INCREX @n EX 9 ENX; INCREX @n EX 99 ENX; TTL @n | 9
            SET @n 2; INCREX @n BYFLOAT 0.1 LBOUND -inf UBOUND 2.05 SATURATE | 2.05 0.05
            SET @n 9223372036854775807; INCREX @n UBOUND -9 SATURATE | -ERR applied increment would overflow
            SET @s ab; BITCOUNT @s 1 | 3
            BITPOS @missing 0 x | -ERR value is not an integer or out of range
            ZADD @z 7 a; ZSCAN @z 0 NOSCORES | 0 a
            ZADD @z 7 a 8 b; SADD @s b; ZUNION 2 @z @s WEIGHTS 2 3 AGGREGATE COUNT WITHSCORES | a 2 b 5
            GEOADD @g 1 1 a 25 25 b; GEOSEARCH @g BYPOLYGON 3 0 0 30 0 0 40 WITHDIST | a 1756219.5047
            GEOADD @g 1 1 a 175 1 b; GEOSEARCH @g BYPOLYGON 4 -170 -8 170 -8 170 8 -170 8 | a
            RPUSH @l a b; MSET @a 2 @b 1; SORT @l BY @* GET # GET @* | b 1 a 2
            """)
    void repliesAreThoseOfTheDocumentationAndReplicasFollow(String requests, String reply) {
        assertEquals(reply, run(requests));
        pair.assertSameKeys();
        for (String effect : pair.effects) {
            assertFalse(effect.matches("(HSETEX|HGETEX|HGETDEL|MSETEX|INCREX) .*"), "Redis 7 can't apply " + effect);
        }
    }

    @Test
    void sortRefusesPatternsOfOtherSlots() {
        assertTrue(run("SORT @l BY *@").startsWith("-ERR BY option of SORT denied in Cluster mode"));
        assertTrue(run("SORT @l GET {other}*").startsWith("-ERR GET option of SORT denied in Cluster mode"));
    }

    @Test
    void aHugePolygonOverManyMembersIsRefused() {
        StringBuilder add = new StringBuilder("GEOADD @g");
        for (int i = 0; i < 20_000; i++) {
            add.append(" 1 1 ").append(i);
        }
        assertTrue(run(add + "; GEOSEARCH @g BYPOLYGON 60000" + " 0 0 3 0 0 3".repeat(20_000))
                .startsWith("-ERR too much"));
    }
}
