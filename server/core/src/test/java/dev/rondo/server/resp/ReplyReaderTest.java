package dev.rondo.server.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ReplyReaderTest {
    @Test
    void valuesAreReadInOrder() {
        String map = "%1\r\n+k\r\n*2\r\n_\r\n#t\r\n";
        byte[] reply = Ascii.bytes("*5\r\n+OK\r\n$4\r\na\r\nb\r\n" + map + "$-1\r\n:-7\r\n");
        ReplyReader reader = new ReplyReader(reply);

        assertEquals('*', reader.peekType());
        assertEquals(5, reader.readNumber());
        assertEquals("OK", Ascii.string(reader.readLine()));
        assertEquals("a\r\nb", Ascii.string(reader.readString()));
        assertEquals(ByteBuffer.wrap(Ascii.bytes(map)), reader.readEncoded());
        assertEquals(-1, reader.readNumber());
        assertEquals(-7, reader.readNumber());
        assertEquals(reply.length, reader.position());
    }

    @Test
    void anIncompleteValueIsNotPassedOn() {
        assertThrows(IllegalStateException.class, new ReplyReader(Ascii.bytes("*2\r\n:1\r\n"))::readEncoded);
    }
}
