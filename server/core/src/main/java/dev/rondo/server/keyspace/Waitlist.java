package dev.rondo.server.keyspace;

import dev.rondo.runtime.Guard;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests that wait for the same event, and then continue in the order of their arrival. A request is removed when its
 * client disconnects, so the list has at most one request per connection. Thread-safe.
 *
 * <p>The event can come between a check and the call of {@link #add}. If it comes only once, {@link #end} reports it,
 * and no request can miss it.
 */
public final class Waitlist {
    private static final Logger log = LoggerFactory.getLogger(Waitlist.class);

    private final Set<Runnable> waiting = new LinkedHashSet<>(); // guarded by this
    private boolean isOver; // guarded by this

    /** Adds a retry, which must only schedule work. After the {@link #end}, it runs at once. */
    public void add(Runnable retry) {
        synchronized (this) {
            if (!isOver) {
                waiting.add(retry);
                return;
            }
        }
        retry.run();
    }

    /** Removes the retry of a client that has disconnected. */
    public synchronized void remove(Runnable retry) {
        waiting.remove(retry);
    }

    /** Removes all retries and runs each of them once, even if another one fails. */
    public void release() {
        takeAll().forEach(retry -> Guard.run(log, "A request that waited can't go on", retry));
    }

    /** As {@link #release}, when there is nothing to wait for any more. */
    public void end() {
        synchronized (this) {
            isOver = true;
        }
        release();
    }

    private synchronized List<Runnable> takeAll() {
        List<Runnable> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    public synchronized int size() {
        return waiting.size();
    }
}
