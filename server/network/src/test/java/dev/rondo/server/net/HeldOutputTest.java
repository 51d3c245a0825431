package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.resp.Ascii;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class HeldOutputTest {
    private final HeldOutput held = new HeldOutput(new SharedBytes());
    private final ByteBuf buffer = Unpooled.buffer();

    /** Settled replies. Without a text, there is no memory for them. */
    private record Replies(@Nullable String text) implements Hold {
        @Override
        public boolean isSettled() {
            return true;
        }

        @Override
        public List<byte[]> replies() {
            return List.of();
        }

        @Override
        public List<byte[]> pieces() {
            if (text == null) {
                throw new OutOfMemoryError();
            }
            return List.of(Ascii.bytes(text));
        }

        @Override
        public int sizeBytes() {
            return 1;
        }
    }

    private @Nullable String next() {
        ByteBuf chunk = held.next(bytes -> buffer.clear());
        return chunk == null ? null : chunk.toString(StandardCharsets.US_ASCII);
    }

    @Test
    void noOutputPassesALargeStringThatWasDropped() {
        held.add(Ascii.bytes("before"));
        held.add(new byte[HeldOutput.CHUNK_BYTES]);
        held.add(Ascii.bytes("after"));

        held.dropLargeStrings();

        assertEquals(List.of(), held.large().arrays());
        assertEquals("before", next());
        assertNull(next());
        assertEquals("after".length(), held.bytes());
        held.clear();
        assertEquals(0, held.bytes());
    }

    @Test
    void repliesThatDoNotFitGoOnInTheNextChunk() {
        String most = "x".repeat(HeldOutput.CHUNK_BYTES - 4);
        held.add(new Replies("ab"));
        held.add(Ascii.bytes(most));
        held.add(new Replies("cdef"));
        held.add(new Replies("g"));

        assertEquals("ab" + most + "cd", next());
        assertEquals("efg", next());
        assertNull(next());
        assertEquals(0, held.bytes());
    }

    @Test
    void aChunkThatStaysEmptyIsReleased() {
        held.add(new Replies(""));

        assertNull(next());
        assertTrue(held.isEmpty());
        assertEquals(0, buffer.refCnt());
    }

    @Test
    void aChunkThatCannotBeFilledIsReleased() {
        held.add(new Replies(null));

        assertThrows(OutOfMemoryError.class, this::next);
        assertEquals(0, buffer.refCnt());
    }
}
