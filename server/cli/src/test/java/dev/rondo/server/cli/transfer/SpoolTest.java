package dev.rondo.server.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SpoolTest {
    @Test
    void aStreamLargerThanTheRingArrivesWholeBeforeItsEnd() throws IOException {
        byte[] bytes = new byte[100_000];
        new Random(1).nextBytes(bytes);
        try (Spool spool = new Spool(9973).fillFrom(new ByteArrayInputStream(bytes))) {
            assertArrayEquals(bytes, spool.readNBytes(bytes.length));
            assertThrows(EOFException.class, spool::read);
        }
    }
}
