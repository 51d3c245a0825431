package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The ways in which one key can get huge. A t-digest can't: it has at most 96 MB. */
enum HugeKey {
    STRING,
    LIST,
    HASH,
    SET,
    SORTED_SET,
    STREAM,
    PENDING_ENTRIES,
    ARRAY,
    JSON,
    BLOOM,
    CUCKOO,
    COUNT_MIN,
    TOP_K;

    static final String NAME = "huge";

    private static final int ELEMENT_BYTES = 2000;
    private static final int BATCH = 100;
    private static final int PENDING_PER_GROUP = 10_000;

    /** Whether redis-server has the type without any module. */
    boolean isInReference() {
        return compareTo(JSON) < 0;
    }

    /** Creates the key with small commands, until it takes so much memory. */
    void create(RespConnection client, long bytes) {
        Random random = new Random(1);
        run(client, beginning(bytes));
        int step = 0;
        do {
            run(client, growth(step++, random));
        } while (client.command("MEMORY", "USAGE", NAME).asLong() < bytes);
    }

    private Stream<String> beginning(long bytes) {
        return switch (this) {
            case PENDING_ENTRIES -> Collections.nCopies(PENDING_PER_GROUP, "XADD huge * f v").stream();
            case JSON -> Stream.of("JSON.SET huge $ {\"jobs\":[]}");
            case BLOOM -> Stream.of("BF.RESERVE huge 0.02 " + bytes + " NONSCALING"); // 8.1 bits for an item
            case CUCKOO -> {
                long buckets = Long.highestOneBit(bytes / 64); // must be a power of two
                long size = bytes / buckets + 1;
                yield Stream.of("CF.RESERVE huge " + buckets * size + " BUCKETSIZE " + size);
            }
            case COUNT_MIN -> Stream.of("CMS.INITBYDIM huge " + bytes / 16 + " 4");
            case TOP_K -> Stream.of("TOPK.RESERVE huge " + bytes / ELEMENT_BYTES / 4 + " " + bytes / 64 + " 2 0.9");
            default -> Stream.of();
        };
    }

    private Stream<String> growth(int step, Random random) {
        if (this == PENDING_ENTRIES) {
            return Stream.of("XGROUP CREATE huge " + step + " 0", "XREADGROUP GROUP " + step + " c STREAMS huge >");
        }
        return IntStream.range(step * BATCH, (step + 1) * BATCH).mapToObj(index -> {
            byte[] noise = new byte[ELEMENT_BYTES * 3 / 4];
            random.nextBytes(noise);
            return addition(index, Base64.getEncoder().encodeToString(noise));
        });
    }

    private String addition(int index, String element) {
        return switch (this) {
            case STRING -> "APPEND huge " + element;
            case LIST -> "RPUSH huge " + element;
            case HASH -> "HSET huge " + index + " " + element;
            case SET -> "SADD huge " + element;
            case SORTED_SET -> "ZADD huge " + index + " " + element;
            case STREAM, PENDING_ENTRIES -> "XADD huge * f " + element;
            case ARRAY -> "ARSET huge " + index + " " + element;
            case JSON -> "JSON.ARRAPPEND huge $.jobs {\"id\":" + index + ",\"body\":\"" + element + "\"}";
            case BLOOM -> "BF.ADD huge " + element;
            case CUCKOO -> "CF.ADD huge " + element;
            case COUNT_MIN -> "CMS.INCRBY huge " + element + " 1";
            case TOP_K -> "TOPK.ADD huge " + element.repeat(4);
        };
    }

    private static void run(RespConnection client, Stream<String> commands) {
        List<String> all = commands.toList();
        all.forEach(command -> client.queue(List.of(command.split(" "))));
        client.flush();
        for (int i = 0; i < all.size(); i++) {
            Reply reply = client.read();
            assertFalse(reply.isError(), reply::toString);
        }
    }
}
