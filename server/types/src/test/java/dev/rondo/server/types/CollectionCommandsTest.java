package dev.rondo.server.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.CommandTester;
import dev.rondo.server.command.CommandTester.Err;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What the comparison with redis-server cannot show of collections: chance, large counts and limits. */
class CollectionCommandsTest {
    private final CommandTester tester = DataCommands.newTester();

    private Object call(String line) {
        return tester.reply(line.split(" "));
    }

    private void fill(String command, String key, int count, boolean pairs) {
        List<String> words = new ArrayList<>(List.of(command, key));
        for (int i = 0; i < count; i++) {
            words.add("m" + i);
            if (pairs) {
                words.add("v" + i);
            }
        }
        assertEquals((long) count, tester.reply(words.toArray(String[]::new)));
    }

    /** All that a scan of a collection returns, with something done between its steps. */
    private List<Object> scan(String command, String key, Runnable between) {
        List<Object> found = new ArrayList<>();
        String cursor = "0";
        tester.checked(false); // each check would visit the whole collection
        do {
            List<?> reply = (List<?>) tester.reply(command, key, cursor, "COUNT", "10");
            cursor = (String) reply.get(0);
            found.addAll((List<?>) reply.get(1));
            between.run();
        } while (!cursor.equals("0"));
        tester.checked(true);
        assertEquals(1L, tester.reply("EXISTS", key)); // checks what all steps have left
        return found;
    }

    @Test
    void aScanMeetsEveryMemberWhileTheSetGrowsAndShrinks() {
        fill("SADD", "s", 2000, false);
        int[] added = {2000};
        List<Object> found = scan("SSCAN", "s", () -> call("SADD s m" + added[0]++ + " m" + added[0]++));
        for (int i = 0; i < 2000; i++) {
            assertTrue(found.contains("m" + i), "missed " + i);
        }
        int[] removed = {100};
        List<Object> rest = scan("SSCAN", "s", () -> {
            for (int i = 0; i < 30 && removed[0] < 2000; i++) {
                call("SREM s m" + removed[0]++);
            }
        });
        for (int i = 0; i < 100; i++) {
            assertTrue(rest.contains("m" + i), "missed " + i);
        }
    }

    @Test
    void aScanOfAHashReturnsFieldsWithTheirValues() {
        fill("HSET", "h", 1000, true);
        List<Object> found = scan("HSCAN", "h", () -> {});
        assertEquals(2000, found.size());
        for (int i = 0; i < found.size(); i += 2) {
            assertEquals(((String) found.get(i)).substring(1), ((String) found.get(i + 1)).substring(1));
        }
    }

    @Test
    void countsBelowZeroRepeatAndAreBounded() {
        fill("SADD", "s", 3, false);
        fill("HSET", "h", 3, true);
        assertEquals(1000, ((List<?>) call("SRANDMEMBER s -1000")).size());
        assertEquals(2000, ((List<?>) call("HRANDFIELD h -1000 WITHVALUES")).size());
        Err tooMany = new Err("ERR value is out of range");
        assertEquals(tooMany, call("SRANDMEMBER s -9223372036854775807"));
        assertEquals(tooMany, call("SRANDMEMBER s -60000000"));
        assertEquals(tooMany, call("HRANDFIELD h -9223372036854775807"));
        assertEquals(tooMany, call("HRANDFIELD h -30000000 WITHVALUES"));
        assertEquals(3, ((List<?>) call("SRANDMEMBER s 9223372036854775807")).size());
        assertEquals(3, ((List<?>) call("HRANDFIELD h 9223372036854775807")).size());
    }

    @Test
    void popTakesDifferentMembersOut() {
        fill("SADD", "s", 1000, false);
        Set<Object> popped = new HashSet<>((List<?>) call("SPOP s 700"));
        assertEquals(700, popped.size());
        assertEquals(300L, call("SCARD s"));
        popped.addAll((List<?>) call("SMEMBERS s"));
        assertEquals(1000, popped.size());
        for (int i = 0; i < 300; i++) {
            assertTrue(((String) call("SPOP s")).startsWith("m"));
        }
        assertEquals(0L, call("EXISTS s"));
    }

    @Test
    void manyArgumentsConvertASmallSetAlthoughNoMemberIsNew() {
        call("ZADD z 1 a");
        call("SADD s a");
        assertEquals(0L, call("ZADD z" + " 1 a".repeat(129)));
        assertEquals(0L, call("SADD s" + " a".repeat(129)));
        assertEquals("skiplist", call("OBJECT ENCODING z"));
        assertEquals("hashtable", call("OBJECT ENCODING s"));
    }

    @Test
    void aListIsConvertedForAnElementThatFindsNoPlace() {
        String large = "x".repeat(9000);
        call("RPUSH inserted a");
        call("RPUSH set a");
        assertEquals(-1L, call("LINSERT inserted BEFORE missing " + large));
        call("LSET set 1 " + large);
        for (String key : List.of("inserted", "set")) {
            assertEquals("quicklist", call("OBJECT ENCODING " + key));
            assertEquals(List.of("a"), call("LRANGE " + key + " 0 -1"));
        }
    }

    @Test
    void resp3HasMapsAndPairs() {
        tester.resp3(true);
        call("HSET h a 1");
        assertEquals(Map.of("a", "1"), call("HGETALL h"));
        assertEquals(Map.of(), call("HGETALL none"));
        assertEquals(List.of(List.of("a", "1")), call("HRANDFIELD h 1 WITHVALUES"));
        assertEquals(List.of(List.of("a", "1"), List.of("a", "1")), call("HRANDFIELD h -2 WITHVALUES"));
    }
}
