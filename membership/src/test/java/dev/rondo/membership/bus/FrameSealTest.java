package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FrameSealTest {

    private static final SecretKey KEY = key(1);

    private static SecretKey key(int value) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) value);
        return new SecretKeySpec(bytes, "AES");
    }

    static Stream<@Nullable SecretKey> keys() {
        return Stream.of(KEY, null);
    }

    private static byte[] seal(FrameSeal seal, String text) {
        byte[] content = ("__" + text).getBytes(StandardCharsets.UTF_8);
        return copy(seal.seal(content, 2, content.length - 2));
    }

    private static String open(FrameSeal seal, byte[] frame) throws IOException {
        return new String(copy(seal.open(frame, 0, frame.length, new byte[frame.length])), StandardCharsets.UTF_8);
    }

    private static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    @ParameterizedTest
    @MethodSource("keys")
    void framesAreOpenedInOrder(@Nullable SecretKey key) throws IOException {
        FrameSeal from = new FrameSeal(key);
        FrameSeal to = new FrameSeal(key);
        for (String text : new String[] {"one", "", "three"}) {
            assertEquals(text, open(to, seal(from, text)));
        }
    }

    @Test
    void aFrameIsOpenedOnceAndNoneIsLeftOut() throws IOException {
        FrameSeal from = new FrameSeal(KEY);
        byte[] first = seal(from, "one");
        byte[] second = seal(from, "two");
        assertThrows(IOException.class, () -> open(new FrameSeal(KEY), second));
        FrameSeal to = new FrameSeal(KEY);
        open(to, first);
        assertThrows(IOException.class, () -> open(to, first));
    }

    @Test
    void noBitOfAFrameCanBeChanged() {
        byte[] frame = seal(new FrameSeal(KEY), "text");
        for (int bit = 0; bit < frame.length * Byte.SIZE; bit++) {
            byte[] changed = frame.clone();
            changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertThrows(IOException.class, () -> open(new FrameSeal(KEY), changed));
        }
        for (int length = 0; length < frame.length; length++) {
            byte[] cut = Arrays.copyOf(frame, length);
            assertThrows(IOException.class, () -> open(new FrameSeal(KEY), cut));
        }
        assertThrows(IOException.class, () -> open(new FrameSeal(key(2)), frame));
    }

    @Test
    void equalContentsLookDifferent() {
        FrameSeal from = new FrameSeal(KEY);
        byte[] first = seal(from, "text");
        byte[] second = seal(from, "text");
        assertFalse(Arrays.equals(first, second));
    }

    @Test
    void aFrameShowsItsContentOnlyWithoutAKey() {
        assertFalse(
                new String(seal(new FrameSeal(KEY), "some text"), StandardCharsets.ISO_8859_1).contains("some text"));
        assertTrue(
                new String(seal(new FrameSeal(null), "some text"), StandardCharsets.ISO_8859_1).contains("some text"));
    }
}
