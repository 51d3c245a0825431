package dev.rondo.compat.bench;

import java.util.SplittableRandom;

/**
 * Sessions that expire. One request in five creates a session. The others read a recent one, and renew its expiry. Most
 * sessions are so short that they expire during the turn of their server.
 */
final class SessionLoad implements Load {
    private static final int SESSION_BYTES = 500;
    private static final int RECENT = 1000;

    private final SplittableRandom random = new SplittableRandom(1);
    private long sessions;

    @Override
    public User newUser() {
        return last -> {
            if (sessions < RECENT || random.nextInt(5) == 0) {
                sessions++;
                return Request.of("PSETEX", "session:" + sessions, lifeMs(sessions))
                        .withValue(SESSION_BYTES);
            }
            long session = sessions - random.nextInt(RECENT);
            return Request.of("GETEX", "session:" + session, "PX", lifeMs(session));
        };
    }

    private static String lifeMs(long session) {
        return session % 10 == 0 ? "10000" : "200";
    }
}
