package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.Reference;
import dev.rondo.compat.testkit.ServerPair;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Commands on strings give Redis's replies at the lengths where Rondo changes how it stores them. */
class LargeStringsIT {
    /** The border of embstr in Redis 8. With an older one, a length that is raw in both. */
    private static final int EMBEDDED = Reference.REDIS.isInstalled() ? 39 : 46;

    private static final int[] BORDERS = {0, EMBEDDED, 500, 4080, 15_360, 16_320, 20_400, 65_520, 262_080, 327_600};
    private static final int STEPS = Integer.getInteger("rondo.strings.steps", 600);

    @RegisterExtension
    static final ServerPair SERVERS = new ServerPair();

    private final RespConnection model = SERVERS.model();
    private final RespConnection candidate = SERVERS.candidate();
    private final Random random = new Random(1);

    private int position() {
        return Math.max(0, BORDERS[random.nextInt(BORDERS.length)] + random.nextInt(5) - 2);
    }

    private int bit() {
        return 8 * position() + random.nextInt(8);
    }

    private String key() {
        return "k" + random.nextInt(4);
    }

    private String text() {
        int length = random.nextBoolean() ? 1 + random.nextInt(5) : 1 + position();
        String word = Long.toString(random.nextLong(), 36);
        return word.repeat(length / word.length() + 1).substring(0, length);
    }

    private List<Object> command(String key) {
        return switch (random.nextInt(16)) {
            case 0, 1 -> List.of("SET", key, text(), "GET");
            case 2 -> List.of("APPEND", key, text());
            case 3 -> List.of("SETRANGE", key, position(), text());
            case 4 -> List.of("GETRANGE", key, position(), random.nextBoolean() ? position() : -position());
            case 5 -> List.of("SETBIT", key, bit(), random.nextInt(2));
            case 6 -> List.of("GETBIT", key, bit());
            case 7 -> List.of("BITFIELD", key, "INCRBY", "i61", bit(), random.nextLong() >> 4, "GET", "u63", bit());
            case 8 -> List.of("BITCOUNT", key, bit(), bit(), "BIT");
            case 9 -> List.of("BITPOS", key, random.nextInt(2), position());
            case 10 -> List.of("BITOP", List.of("AND", "OR", "XOR").get(random.nextInt(3)), key, key(), key(), key());
            case 11 -> List.of("RENAME", key(), key);
            case 12 -> List.of("COPY", key(), key, "REPLACE");
            case 13 -> List.of("INCR", key);
            case 14 -> List.of("MGET", key, key());
            default -> List.of("GETDEL", key);
        };
    }

    private void assertSameReply(String... command) {
        boolean isSame = model.command(command).equals(candidate.command(command));
        assertTrue(isSame, () -> String.format("%.100s", String.join(" ", command)));
    }

    private void restoreEachOthersDump(String key) {
        Reply ofModel = model.command("DUMP", key);
        if (!ofModel.isNil()) {
            String ofCandidate = candidate.command("DUMP", key).asText();
            assertEquals(Reply.status("OK"), model.command("RESTORE", key, "0", ofCandidate, "REPLACE"));
            assertEquals(Reply.status("OK"), candidate.command("RESTORE", key, "0", ofModel.asText(), "REPLACE"));
            assertSameReply("GET", key);
        }
    }

    @Test
    void randomCommandsAcrossTheBordersOfChunks() {
        for (int step = 0; step < STEPS; step++) {
            String key = key();
            assertSameReply(command(key).stream().map(Object::toString).toArray(String[]::new));
            assertSameReply("OBJECT", "ENCODING", key);
            assertSameReply("STRLEN", key);
            if (step % 20 == 0) {
                assertSameReply("DEBUG", "DIGEST-VALUE", key);
                restoreEachOthersDump(key);
            }
        }
    }
}
