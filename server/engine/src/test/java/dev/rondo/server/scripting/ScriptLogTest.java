package dev.rondo.server.scripting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScriptLogTest {
    private long nowNs;
    private final ScriptLog log = new ScriptLog(() -> nowNs);

    @Test
    void aMessageIsOneShortLine() {
        assertEquals("a  forged", log.line("a\r\nforged"));
        assertEquals("x".repeat(ScriptLog.MAX_MESSAGE_CHARS), log.line("x".repeat(100_000)));
    }

    @Test
    void aFloodEndsWithANoticeUntilTheNextMinute() {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            lines.add(log.line(""));
        }
        assertEquals(ScriptLog.TOO_MUCH, lines.get(lines.indexOf(null) - 1));
        assertNull(log.line("more"));
        nowNs += 60_000_000_000L;
        assertEquals("more", log.line("more"));
    }
}
