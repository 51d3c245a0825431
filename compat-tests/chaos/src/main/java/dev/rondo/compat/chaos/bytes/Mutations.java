package dev.rondo.compat.chaos.bytes;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Derives new inputs from examples, so that most of an input is valid and something is wrong. The same seed gives the
 * same inputs.
 */
final class Mutations {
    private static final int MAX_CHANGES = 6;
    private static final int MAX_BYTES = 4096;

    /** Numbers at the limits of types, and characters with a special meaning in some parser. */
    private static final List<byte[]> PIECES = Stream.of(
                    "0 -1 1 2 127 128 255 256 65535 65536 2147483647 2147483648 -2147483648 4294967295 4294967296"
                            + " 9223372036854775807 -9223372036854775808 18446744073709551615 1e308 -0"
                            + " nan inf -inf 0x1p1"
                            + " * ? [ ] ( ) { } \" ' \\ % # $ ~ & + - > < = : , . ; / \r\n \n \t \0"
                            + " \377 \200 \177 \377\377\377\377 \0\0\0\200 \200\0\0\0\1 \300 \301 \302 \303")
            .flatMap(text -> Stream.of(text.split(" ")))
            .map(Ascii::bytes)
            .toList();

    private final SplittableRandom random;
    private final List<byte[]> examples;

    Mutations(long seed, List<byte[]> examples) {
        this.random = new SplittableRandom(seed);
        this.examples = examples;
    }

    private byte[] example() {
        return examples.get(random.nextInt(examples.size()));
    }

    byte[] next() {
        byte[] bytes = example();
        for (int i = random.nextInt(MAX_CHANGES); i >= 0; i--) {
            bytes = changed(bytes);
        }
        return bytes.length <= MAX_BYTES ? bytes : Arrays.copyOf(bytes, MAX_BYTES);
    }

    private byte[] changed(byte[] bytes) {
        int from = random.nextInt(bytes.length + 1);
        int to = random.nextInt(from, Math.min(bytes.length, from + 1 + random.nextInt(16)) + 1);
        return switch (random.nextInt(7)) {
            case 0 -> replaced(bytes, from, to, new byte[0]);
            case 1 -> replaced(bytes, from, from, Arrays.copyOfRange(bytes, from, to));
            case 2 -> replaced(bytes, from, to, PIECES.get(random.nextInt(PIECES.size())));
            case 3 -> replaced(bytes, from, from, PIECES.get(random.nextInt(PIECES.size())));
            case 4 -> replaced(bytes, from, to, part(example()));
            case 5 -> replaced(bytes, from, Math.min(bytes.length, from + 1), new byte[] {(byte) random.nextInt(256)});
            default -> withBitFlipped(bytes);
        };
    }

    private byte[] part(byte[] bytes) {
        int from = random.nextInt(bytes.length + 1);
        return Arrays.copyOfRange(bytes, from, random.nextInt(from, bytes.length + 1));
    }

    private byte[] withBitFlipped(byte[] bytes) {
        byte[] changed = bytes.clone();
        if (changed.length > 0) {
            changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        }
        return changed;
    }

    private static byte[] replaced(byte[] bytes, int from, int to, byte[] by) {
        byte[] changed = new byte[bytes.length - (to - from) + by.length];
        System.arraycopy(bytes, 0, changed, 0, from);
        System.arraycopy(by, 0, changed, from, by.length);
        System.arraycopy(bytes, to, changed, from + by.length, bytes.length - to);
        return changed;
    }
}
