package dev.rondo.server.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyScannerTest {
    private static final List<String> REPLIES = List.of(
            "+OK\r\n",
            "-ERR no\r\n",
            ":12\r\n",
            "$5\r\nab\r\nc\r\n",
            "$100\r\n" + "x".repeat(100) + "\r\n",
            "$0\r\n\r\n",
            "$-1\r\n",
            "*-1\r\n",
            "*0\r\n",
            "*3\r\n:1\r\n*2\r\n$1\r\nx\r\n$-1\r\n+y\r\n",
            "%1\r\n+key\r\n~2\r\n#t\r\n_\r\n",
            "=8\r\ntxt:text\r\n",
            "|1\r\n+ttl\r\n:3\r\n*1\r\n,1.5\r\n",
            ">2\r\n+message\r\n(123\r\n");

    @Test
    void findsEveryEndWhereverTheBytesAreSplit() throws ProtocolException {
        byte[] all = Ascii.bytes(String.join("", REPLIES));
        for (int step = 1; step <= all.length; step++) {
            ReplyScanner scanner = new ReplyScanner();
            int found = 0;
            int end = 0;
            for (int limit = step; found < REPLIES.size(); limit = Math.min(all.length, limit + step)) {
                while (found < REPLIES.size() && scanner.isComplete(all, limit)) {
                    end += REPLIES.get(found++).length();
                    assertEquals(end, scanner.position());
                }
            }
        }
    }

    @Test
    void goesOnAfterTheInputHasMoved() throws ProtocolException {
        ReplyScanner scanner = new ReplyScanner();
        byte[] first = Ascii.bytes("+OK\r\n$10\r\n01234");
        assertTrue(scanner.isComplete(first, first.length));
        assertFalse(scanner.isComplete(first, first.length));
        scanner.moveBy(-5);
        byte[] second = Ascii.bytes("$10\r\n0123456789\r\n");
        assertTrue(scanner.isComplete(second, second.length));
        assertEquals(second.length, scanner.position());
    }

    @Test
    void refusesWhatIsNoReply() {
        for (String bytes : List.of(
                "GET\r\n", "$x\r\n", "$1x\r\nabc\r\n", "$03\r\nabc\r\n", "*99999999999\r\n", "$2147483647\r\n")) {
            byte[] input = Ascii.bytes(bytes);
            assertThrows(ProtocolException.class, () -> new ReplyScanner().isComplete(input, input.length), bytes);
        }
    }
}
