package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Input that takes many reads. The field qbuf of CLIENT INFO shows the size of a read. */
class LongReadsTest {
    private static final int WRITES = 100;
    /** More than a usual read and an incomplete request together. */
    private static final int LONG_READ_BYTES = 100_000;

    private final PlainEngine engine = new PlainEngine();
    private final WireClient client = engine.connect();

    @AfterEach
    void stop() {
        engine.close();
    }

    /** Sends a pipeline, and returns the size of its longest read. */
    private long longestRead(int valueBytes) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < WRITES; i++) {
            all.writeBytes(WireClient.request("SET", "key", "x".repeat(valueBytes)));
            all.writeBytes(WireClient.request("CLIENT", "INFO"));
        }
        client.sendRaw(all.toByteArray());
        long longest = 0;
        for (int i = 0; i < WRITES; i++) {
            assertEquals("OK", client.read());
            String bytes = String.valueOf(client.read()).replaceFirst("(?s).* qbuf=(\\d+) .*", "$1");
            longest = Math.max(longest, Long.parseLong(bytes));
        }
        return longest;
    }

    @Test
    void aLongPipelineIsReadInPieces() {
        assertTrue(longestRead(4_000) < LONG_READ_BYTES);
    }

    @Test
    void valuesOfManyLengthsArriveIntactAroundARequestThatWaits() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < WRITES; i++) {
            all.writeBytes(WireClient.request("SET", "key" + i, value(i)));
            if (i % 30 == 10) {
                all.writeBytes(WireClient.request("BLPOP", "list", "0.001"));
            }
        }
        client.sendRaw(all.toByteArray());

        for (int i = 0; i < WRITES; i++) {
            assertEquals("OK", client.read());
            if (i % 30 == 10) {
                assertNull(client.read());
            }
        }
        for (int i = 0; i < WRITES; i++) {
            assertEquals(value(i), client.call("GET", "key" + i));
        }
    }

    private static String value(int number) {
        return (number + ",").repeat(number * 997);
    }
}
