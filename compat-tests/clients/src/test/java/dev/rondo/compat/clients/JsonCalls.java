package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import io.lettuce.core.json.JsonPath;
import io.lettuce.core.json.JsonType;
import io.lettuce.core.json.JsonValue;
import io.lettuce.core.json.arguments.JsonGetArgs;
import io.lettuce.core.json.arguments.JsonMsetArgs;
import io.lettuce.core.json.arguments.JsonRangeArgs;
import io.lettuce.core.json.arguments.JsonSetArgs;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.json.JsonSetParams;
import redis.clients.jedis.json.Path;
import redis.clients.jedis.json.Path2;

/** The JSON calls of the Java libraries, for {@link ModulesIT}. */
final class JsonCalls {
    private static final String DOCUMENT = "{\"n\":1,\"s\":\"a\",\"t\":true,\"l\":[1]}";

    private JsonCalls() {}

    static void withJedis(UnifiedJedis client, String prefix) {
        String key = prefix + "json";
        Path2 list = Path2.of("$.l");
        assertEquals("OK", client.jsonSet(key, DOCUMENT));
        assertNull(client.jsonSet(
                key, list, "[]", JsonSetParams.jsonSetParams().nx().fp32()));
        assertEquals(Map.of("n", 1.0, "s", "a", "t", true, "l", List.of(1.0)), client.jsonGet(key));
        assertEquals(List.of(List.class), client.jsonType(key, list));
        assertEquals("[2.5]", client.jsonNumIncrBy(key, Path2.of("$.n"), 1.5).toString());
        assertEquals(List.of(false), client.jsonToggle(key, Path2.of("$.t")));
        assertEquals(List.of(2L), client.jsonStrAppend(key, Path2.of("$.s"), "b"));
        assertEquals(Arrays.asList(null, 2L, null, null), client.jsonStrLen(key, Path2.of("$.*")));
        assertEquals(List.of(3L), client.jsonArrAppend(key, list, 2, 3));
        assertEquals(List.of(4L), client.jsonArrInsert(key, list, 0, 0));
        assertEquals(List.of(2L), client.jsonArrIndex(key, list, 2));
        assertEquals(List.of(3.0), client.jsonArrPop(key, list));
        assertEquals(List.of(2L), client.jsonArrTrim(key, list, 1, 2));
        assertEquals(List.of(2L), client.jsonArrLen(key, list));
        assertEquals("[[1,2]]", client.jsonGet(key, list).toString());
        assertEquals("[[[1,2]], null]", client.jsonMGet(list, key, key + 2).toString());
        assertEquals(List.of(List.of("n", "s", "t", "l")), client.jsonObjKeys(key, Path2.ROOT_PATH));
        assertEquals("OK", client.jsonMerge(key, Path2.ROOT_PATH, "{\"n\":null}"));
        assertEquals(List.of(3L), client.jsonObjLen(key, Path2.ROOT_PATH));
        assertTrue(client.jsonDebugMemory(key, list).get(0) > 0);
        withLegacyPaths(client, key);
        assertEquals(1, client.jsonClear(key, list));
        assertEquals(1, client.jsonDel(key));
    }

    @SuppressWarnings("deprecation") // what applications written for RedisJSON 1 use
    private static void withLegacyPaths(UnifiedJedis client, String key) {
        assertEquals("ab", client.jsonGet(key, String.class, Path.of(".s")));
        assertEquals("true", client.jsonToggle(key, Path.of(".t")));
        assertEquals(3, client.jsonArrAppend(key, Path.of(".l"), "x"));
        assertEquals("x", client.jsonArrPop(key, Path.of(".l")));
    }

    static void withLettuce(RedisClusterCommands<String, String> client, String prefix) {
        String key = prefix + "json";
        JsonPath list = JsonPath.of("$.l");
        JsonValue document = client.getJsonParser().createJsonValue(DOCUMENT);
        assertEquals("OK", client.jsonMSet(List.of(new JsonMsetArgs<>(key, JsonPath.ROOT_PATH, document))));
        assertNull(client.jsonSet(key, list, "[]", JsonSetArgs.Builder.nx()));
        assertEquals(DOCUMENT, client.jsonGet(key).get(0).toString());
        assertEquals(List.of(JsonType.ARRAY), client.jsonType(key, list));
        // For a JSONPath, Redis documents the text "[2.5]" in RESP2. Lettuce reads that as 0.
        assertEquals(List.of(2.5), client.jsonNumincrby(key, JsonPath.of(".n"), 1.5));
        assertEquals(List.of(0L), client.jsonToggle(key, JsonPath.of("$.t")));
        assertEquals(List.of(2L), client.jsonStrappend(key, JsonPath.of("$.s"), "\"b\""));
        assertEquals(List.of(2L), client.jsonStrlen(key, JsonPath.of("$.s")));
        assertEquals(List.of(3L), client.jsonArrappend(key, list, "2", "3"));
        assertEquals(List.of(4L), client.jsonArrinsert(key, list, 0, "0"));
        assertEquals(List.of(2L), client.jsonArrindex(key, list, "2"));
        assertEquals("[3]", client.jsonArrpop(key, list).toString());
        assertEquals(
                List.of(2L),
                client.jsonArrtrim(key, list, JsonRangeArgs.Builder.start(1).stop(2)));
        assertEquals(List.of(2L), client.jsonArrlen(key, list));
        assertEquals(
                "[ [ 1, 2 ] ]",
                client.jsonGet(key, JsonGetArgs.Builder.newline(" "), list)
                        .get(0)
                        .toString());
        assertEquals("[[1,2]]", client.jsonMGet(list, key).get(0).toString());
        assertEquals(List.of("n", "s", "t", "l"), client.jsonObjkeys(key));
        assertEquals("OK", client.jsonMerge(key, JsonPath.ROOT_PATH, "{\"n\":null}"));
        assertEquals(List.of(3L), client.jsonObjlen(key));
        assertEquals(1, client.jsonClear(key, list));
        assertEquals(1, client.jsonDel(key));
    }
}
