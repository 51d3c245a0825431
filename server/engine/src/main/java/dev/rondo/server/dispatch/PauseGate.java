package dev.rondo.server.dispatch;

import dev.rondo.server.keyspace.Waitlist;
import java.util.EnumMap;
import java.util.Map;

/** Holds back all requests, or only writes, until a given time. Used by CLIENT PAUSE and others. Thread-safe. */
public final class PauseGate {
    /** Which requests are held back. */
    public enum Mode {
        NONE,
        WRITE,
        ALL
    }

    /** What causes a pause. The pauses of different causes are independent. */
    public enum Cause {
        CLIENT_PAUSE,
        DEBUG_SLEEP,
        SHUTDOWN,
        /** A snapshot waits for the end of the running scripts. */
        SNAPSHOT,
        /** Too many writes of a replicated server are not committed. */
        BACKLOG,
        /** The AOF is too far behind. */
        DISK,
        /** A new primary waits for the subscribers of the old one. */
        SWITCH
    }

    private record Pause(Mode mode, long untilMs) {}

    private final Map<Cause, Pause> pauses = new EnumMap<>(Cause.class);
    private final Waitlist waiting = new Waitlist();
    private volatile Mode mode = Mode.NONE;

    /** Starts or extends a pause. The later end and the stronger mode win, as in Redis. */
    public synchronized void pause(Cause cause, Mode newMode, long newUntilMs) {
        Pause present = pauses.getOrDefault(cause, new Pause(Mode.NONE, 0));
        pauses.put(
                cause,
                new Pause(
                        newMode.compareTo(present.mode) > 0 ? newMode : present.mode,
                        Math.max(newUntilMs, present.untilMs)));
        updateMode();
    }

    private void updateMode() {
        Mode strongest = Mode.NONE;
        for (Pause pause : pauses.values()) {
            strongest = pause.mode.compareTo(strongest) > 0 ? pause.mode : strongest;
        }
        mode = strongest;
    }

    /** Ends the pauses of one cause. The requests that only they held back continue. */
    public void unpause(Cause cause) {
        release(() -> pauses.remove(cause));
    }

    /** Ends the pauses that are over. Must be called regularly, and when a pause is due to end. */
    public void tick(long nowMs) {
        if (!isOpen()) {
            release(() -> pauses.values().removeIf(pause -> nowMs >= pause.untilMs));
        }
    }

    /** Changes the pauses. If this changes the mode, all waiting requests are retried, and may have to wait again. */
    private void release(Runnable change) {
        synchronized (this) {
            Mode before = mode;
            change.run();
            updateMode();
            if (mode == before) {
                return;
            }
        }
        waiting.release();
    }

    /** Whether there is no pause. Costs one volatile read, for the dispatcher's fast path. */
    public boolean isOpen() {
        return mode == Mode.NONE;
    }

    /** Whether the server behaves as if it had not read the requests that are held back. */
    synchronized boolean hidesRequests() {
        return has(Cause.DEBUG_SLEEP) || has(Cause.SWITCH);
    }

    public synchronized boolean has(Cause cause) {
        return pauses.containsKey(cause);
    }

    /** Sends the requests that are held back through all gates again. */
    public void retryAll() {
        waiting.release();
    }

    /** Keeps {@code retry} until the pause is over; it must only schedule work. Returns false if no pause applies. */
    boolean hold(boolean write, Runnable retry) {
        synchronized (this) {
            if (mode == Mode.NONE || mode == Mode.WRITE && !write) {
                return false;
            }
            waiting.add(retry);
            return true;
        }
    }

    /** Removes a retry that was passed to {@link #hold}. */
    void forget(Runnable retry) {
        waiting.remove(retry);
    }

    /** The number of requests held back. */
    public int waiting() {
        return waiting.size();
    }
}
