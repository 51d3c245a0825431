package dev.rondo.server.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(ints = {1, 7, SpareRequests.MAX_REQUESTS})
    void noArrayStaysForEver(int batchSize) throws ProtocolException {
        List<byte[][]> first = answerBatch(batchSize);
        assertTrue(first.containsAll(answerBatch(batchSize)));

        for (int i = 0; i < SpareRequests.RENEWAL_PERIOD + SpareRequests.DROPPED_REQUESTS; i += batchSize) {
            answerBatch(batchSize);
        }

        assertTrue(Collections.disjoint(first, answerBatch(batchSize)));
    }

    private List<byte[][]> answerBatch(int size) throws ProtocolException {
        List<byte[][]> batch = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            batch.add(decode("GET", "a"));
        }
        batch.forEach(spares::add);
        return batch;
    }

    @Test
    void namesWithTheSameHashAreNotConfused() throws ProtocolException {
        byte[] first = decode("Aa", "key")[0];

        decode("BB", "key");
        decode("Aa", "key");

        assertEquals("Aa", Ascii.string(first));
    }
}
