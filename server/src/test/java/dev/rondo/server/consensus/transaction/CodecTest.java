package dev.rondo.server.consensus.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class CodecTest {
    private static final TransactionId ID = new TransactionId(16_383, 1L << 40, 7);

    @Test
    void aFieldOfALaterReleaseIsIgnored() throws IOException {
        Message message = new Message.Applied(ID, 0);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(Codec.encode(message));
        CodedOutputStream later = CodedOutputStream.newInstance(bytes);
        later.writeString(99, "new");
        later.flush();
        assertEquals(message, Codec.decode(bytes.toByteArray()));
    }

    @Test
    void aTornMessageIsRefused() {
        byte[] bytes = Codec.encode(new Message.Release(ID, List.of(new Reservation(1, 2), new Reservation(3, 4))));
        for (int length = 0; length < bytes.length; length++) {
            byte[] torn = Arrays.copyOf(bytes, length);
            assertThrows(IOException.class, () -> Codec.decode(torn));
        }
    }
}
