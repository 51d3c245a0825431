package dev.rondo.server.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.resp.Ascii;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ListpackDuplicatesTest {
    @Test
    void theAnswerIsThatOfASet() {
        Random random = new Random(1);
        for (int count = 0; count < 1200; count++) {
            int step = 1 + random.nextInt(2);
            Listpack pack = new Listpack();
            Set<String> seen = new HashSet<>();
            boolean isRepeated = false;
            for (int i = 0; i < count; i++) {
                String element = (random.nextBoolean() ? "" : "member") + random.nextInt(1 + count * count / 4);
                pack.append(Ascii.bytes(element));
                isRepeated |= i % step == 0 && !seen.add(element);
            }
            assertEquals(isRepeated, ListpackDuplicates.occurIn(pack, step), count + " elements");
        }
    }

    @Test
    void anIntegerEqualsItsDigits() {
        byte[] sevenTwice = HexFormat.of().parseHex("0c0000000200" + "0701" + "813702" + "ff");
        assertTrue(ListpackDuplicates.occurIn(Objects.requireNonNull(Listpack.of(sevenTwice)), 1));
    }

    @Test
    void equalFingerprintsAloneAreNoDuplicate() {
        byte[] sumOfTheEmptyString = Ascii.decimal(ListpackDuplicates.MULTIPLIER);
        assertFalse(ListpackDuplicates.occurIn(Listpack.ofElements(new byte[][] {{}, sumOfTheEmptyString}), 1));
    }
}
