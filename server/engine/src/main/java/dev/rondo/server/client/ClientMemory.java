package dev.rondo.server.client;

import dev.rondo.server.command.Clock;
import dev.rondo.server.metrics.RecentPeak;
import dev.rondo.server.net.Connection;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the sum of the memory of all clients. It measures only active clients. A client is active if its memory has
 * changed lately, or if it has pending input or output. All other clients cost no time, even busy ones. Thread-safe.
 */
public final class ClientMemory {
    private final Clock clock;
    /** The last measurement of each open client. */
    private final Map<Client, Long> measured = new ConcurrentHashMap<>();

    private final AtomicLong sumBytes = new AtomicLong();
    private final Set<Client> active = ConcurrentHashMap.newKeySet();
    private final RecentPeak inputPeak = new RecentPeak();
    private final RecentPeak outputPeak = new RecentPeak();

    ClientMemory(Clock clock) {
        this.clock = clock;
    }

    void opened(Client client) {
        measured.put(client, 0L);
        active.add(client);
    }

    void closed(Client client) {
        Long bytes = measured.remove(client);
        if (bytes != null) {
            sumBytes.addAndGet(-bytes);
        }
        active.remove(client);
    }

    /** Brings the sum and the peaks up to date. Must be called regularly. */
    public synchronized void measure() {
        long mostInput = 0;
        long mostOutput = 0;
        for (Iterator<Client> each = active.iterator(); each.hasNext(); ) {
            Client client = each.next();
            Connection connection = client.connection();
            boolean wasUsed = connection.activity().takeUse(); // first, so that no later change goes unnoticed
            long input = connection.pendingInputBytes();
            long output = connection.pendingOutputBytes();
            long bytes = client.stateBytes() + input + output; // a second reading could count bytes that nobody notes
            Long before = measured.replace(client, bytes);
            if (before == null) { // closed meanwhile
                each.remove();
                continue;
            }
            sumBytes.addAndGet(bytes - before);
            mostInput = Math.max(mostInput, input);
            mostOutput = Math.max(mostOutput, output);
            if (!wasUsed && input == 0 && output == 0) {
                each.remove();
                connection.activity().awaitUse(() -> active.add(client));
            }
        }
        long nowMs = clock.nowMs();
        inputPeak.note(mostInput, nowMs);
        outputPeak.note(mostOutput, nowMs);
    }

    /** Bytes of all open clients at the last measurement. */
    public long bytes() {
        return sumBytes.get();
    }

    /** A live view that has every client with pending input or output, and those that have changed lately. */
    public Collection<Client> active() {
        return active;
    }

    /** Recent maximum of pending request bytes of one client. */
    public long recentMostInputBytes() {
        return inputPeak.at(clock.nowMs());
    }

    /** Recent maximum of pending reply bytes of one client. */
    public long recentMostOutputBytes() {
        return outputPeak.at(clock.nowMs());
    }
}
