package dev.rondo.compat.clients.changes.uses;

import dev.rondo.compat.clients.changes.Use;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.awaitility.Awaitility;

/** Checks that the subscribers of 24 channels hear what is published. */
final class Hearing {
    private static final long TIMEOUT_S = 10;

    private final List<String> channels;
    private final Set<String> heard = ConcurrentHashMap.newKeySet();

    Hearing(String prefix) {
        channels = Use.names(prefix, 24);
    }

    List<String> channels() {
        return channels;
    }

    /** Called by the subscribers. */
    void heard(String message) {
        heard.add(message);
    }

    /** @param publish takes a channel and a message */
    void check(BiConsumer<String, String> publish) {
        heard.clear();
        channels.forEach(channel -> publish.accept(channel, channel));
        Awaitility.await()
                .dontCatchUncaughtExceptions()
                .atMost(TIMEOUT_S, TimeUnit.SECONDS)
                .until(heard::size, count -> count == channels.size());
    }
}
