package dev.rondo.server.console;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Who has logged in, by the id of the session. A session ends after a working day. If there are too many, the oldest
 * one ends. Confined to the console's event loop.
 */
final class Sessions {
    static final int MAX_SESSIONS = 64;
    static final int LIFETIME_S = 12 * 60 * 60;
    private static final int ID_BYTES = 32;

    private record Session(Login login, long beganNs) {}

    private final SequencedMap<String, Session> byId = new LinkedHashMap<>(); // oldest first
    private final SecureRandom random = new SecureRandom();
    private final LongSupplier nanoTime;

    Sessions(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Begins a session and returns its id, which nobody can guess. */
    String begin(Login login) {
        if (byId.size() >= MAX_SESSIONS) {
            byId.pollFirstEntry();
        }
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        String text = HexFormat.of().formatHex(id);
        byId.put(text, new Session(login, nanoTime.getAsLong()));
        return text;
    }

    /** The login of a session; null if there is no such session any more. */
    @Nullable Login find(@Nullable String id) {
        endOld();
        Session session = byId.get(id);
        return session == null ? null : session.login;
    }

    /** Ends expired sessions. Must be called regularly, so that their passwords leave the memory. */
    void endOld() {
        long nowNs = nanoTime.getAsLong();
        byId.values().removeIf(session -> nowNs - session.beganNs > TimeUnit.SECONDS.toNanos(LIFETIME_S));
    }

    void end(@Nullable String id) {
        byId.remove(id);
    }
}
