package dev.rondo.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private long nowNs;
    private final Sessions sessions = new Sessions(() -> nowNs);
    private final Login ada = new Login(new byte[] {'a'}, new byte[0]);

    @Test
    void aSessionLastsUntilItsEndOrForADay() {
        String first = sessions.begin(ada);
        String second = sessions.begin(ada);
        assertNotEquals(first, second);
        assertEquals(ada, sessions.find(first));
        sessions.end(first);
        assertNull(sessions.find(first));
        nowNs += TimeUnit.SECONDS.toNanos(Sessions.LIFETIME_S);
        assertEquals(ada, sessions.find(second));
        nowNs++;
        assertNull(sessions.find(second));
        assertNull(sessions.find(null));
    }

    @Test
    void theOldestSessionEndsIfThereAreTooMany() {
        String oldest = sessions.begin(ada);
        String next = sessions.begin(ada);
        for (int i = 1; i < Sessions.MAX_SESSIONS; i++) {
            sessions.begin(ada);
        }
        assertNull(sessions.find(oldest));
        assertEquals(ada, sessions.find(next));
    }
}
