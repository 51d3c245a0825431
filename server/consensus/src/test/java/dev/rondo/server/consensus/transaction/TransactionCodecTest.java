package dev.rondo.server.consensus.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionCodecTest {
    private static final TransactionId ID = new TransactionId(16_383, 1L << 40, 7);

    @Test
    void aFieldOfALaterReleaseIsIgnored() throws IOException {
        TransactionMessage message = new TransactionMessage.Applied(ID, 0);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(TransactionCodec.encode(message));
        CodedOutputStream later = CodedOutputStream.newInstance(bytes);
        later.writeString(99, "new");
        later.flush();
        assertEquals(message, TransactionCodec.decode(bytes.toByteArray()));
    }

    @Test
    void aTornMessageIsRefused() {
        byte[] bytes = TransactionCodec.encode(
                new TransactionMessage.Release(ID, List.of(new Reservation(1, 2), new Reservation(3, 4))));
        for (int length = 0; length < bytes.length; length++) {
            byte[] torn = Arrays.copyOf(bytes, length);
            assertThrows(IOException.class, () -> TransactionCodec.decode(torn));
        }
    }
}
