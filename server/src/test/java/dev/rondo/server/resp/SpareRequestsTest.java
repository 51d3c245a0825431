package dev.rondo.server.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.rondo.server.WireClient;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SpareRequestsTest {
    private final SpareRequests spares = new SpareRequests();
    private final RequestDecoder decoder = new RequestDecoder(spares);

    private byte[][] decode(String... words) throws ProtocolException {
        byte[] input = WireClient.request(words);
        decoder.position(0);
        byte[][] request = decoder.next(input, input.length);
        assertEquals(List.of(words), Stream.of(request).map(Ascii::string).toList());
        return request;
    }

    @Test
    void anArgumentOfTheSameLengthNeedsNoNewArray() throws ProtocolException {
        byte[][] first = decode("SET", "one", "short");
        byte[] key = first[1];
        spares.add(first);

        assertSame(first, decode("SET", "two", "a longer value"));
        assertSame(key, first[1]);
    }

    @Test
    void aSpareRequestIsUsedOnce() throws ProtocolException {
        spares.add(decode("GET", "a"));

        assertNotSame(decode("GET", "b"), decode("GET", "c"));
    }

    @Test
    void theSharedNameOfACommandIsNotOverwritten() throws ProtocolException {
        byte[][] waiting = decode("GET", "a");
        spares.add(decode("GET", "b"));
        decode("DEL", "c");

        assertEquals("GET", Ascii.string(waiting[0]));
    }

    @Test
    void largeRequestsAreNotKept() throws ProtocolException {
        String[] withLongValue = {"SET", "k", "x".repeat(SpareRequests.MAX_ARGUMENT_BYTES + 1)};
        String[] withManyKeys =
                Collections.nCopies(SpareRequests.MAX_ARGUMENTS + 1, "MGET").toArray(String[]::new);
        for (String[] words : List.of(withLongValue, withManyKeys)) {
            byte[][] first = decode(words);
            spares.add(first);

            assertNotSame(first, decode(words));
        }
    }

    @Test
    void theNumberOfSpareRequestsIsLimited() {
        for (int i = 0; i < 2 * SpareRequests.MAX_REQUESTS; i++) {
            spares.add(new byte[2][1]);
        }

        assertEquals(
                SpareRequests.MAX_REQUESTS,
                Stream.generate(() -> spares.take(2))
                        .takeWhile(request -> request[1] != null)
                        .count());
    }

    @Test
    void arraysDoNotStayForEver() throws ProtocolException {
        byte[][] first = decode("GET", "a");
        byte[][] latest = first;
        for (int i = 0; i < SpareRequests.RENEWAL_PERIOD; i++) {
            assertSame(first, latest);
            spares.add(latest);
            latest = decode("GET", "a");
        }

        assertNotSame(first, latest);
    }
}
