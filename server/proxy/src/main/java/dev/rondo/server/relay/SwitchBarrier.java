package dev.rondo.server.relay;

import dev.rondo.server.command.Timer;
import dev.rondo.server.dispatch.PauseGate;

/**
 * Holds back the requests at a new primary until the awaited sessions of the old one have arrived. These are the
 * subscribers, and the clients with a part in client-side caching. They would otherwise miss messages without knowing
 * it. So such a session is disconnected if it comes too late.
 *
 * <p>Every node prepares for that, since the old primary does not know its successor in advance. Thread-safe.
 */
final class SwitchBarrier {
    /** The longest time for which a new primary waits. */
    static final long MAX_HOLD_MS = 2000;

    private static final int UNKNOWN = Integer.MAX_VALUE;

    private enum State {
        OPEN,
        /** A switch has begun. Writes pause, so that no key expires in the first moment of this node's term. */
        ANNOUNCED,
        /** This node has taken over. All requests pause. */
        HOLDING
    }

    private final PauseGate pauseGate;
    private final Timer timer;
    private State state = State.OPEN;
    private long oldTerm; // of the primary that has announced a switch
    private long latestTerm; // of the last epoch with a primary
    private int expected;
    private int arrived;
    private long pauses; // tells a timeout whether its pause is the present one

    SwitchBarrier(PauseGate pauseGate, Timer timer) {
        this.pauseGate = pauseGate;
        this.timer = timer;
    }

    /** Called when the primary of a term begins a switch that takes at most so long. */
    synchronized void announced(long term, long timeoutMs) {
        if (term >= latestTerm && term >= oldTerm) {
            open();
            state = State.ANNOUNCED;
            oldTerm = term;
            expected = UNKNOWN;
            arrived = 0;
            pause(PauseGate.Mode.WRITE, timeoutMs);
        }
    }

    /** Called when that primary has sent the awaited sessions on their way, or has given the switch up. */
    synchronized void expect(long term, int sessions) {
        if (term == oldTerm) {
            expected = sessions;
            openIfComplete();
        }
    }

    /** Called before the first request of an epoch with a primary. After a gap of terms, messages may be lost. */
    synchronized void begins(Epoch epoch, long term) {
        latestTerm = term;
        if (state == State.ANNOUNCED && epoch.ownTerm == oldTerm + 1) {
            state = State.HOLDING;
            pause(PauseGate.Mode.ALL, MAX_HOLD_MS);
        } else if (term > oldTerm || epoch.isOwn()) {
            open();
        }
    }

    /** Called when an awaited session of that term is restored. Returns false if it has come too late. */
    synchronized boolean arrived(long term) {
        boolean isInTime = state == State.HOLDING && term == oldTerm;
        if (isInTime) {
            arrived++;
            openIfComplete();
        }
        return isInTime;
    }

    synchronized boolean isHolding() {
        return state == State.HOLDING;
    }

    /** The gate's own timeouts follow the wall clock, which can jump. */
    private void pause(PauseGate.Mode mode, long timeoutMs) {
        long number = ++pauses;
        timer.after(timeoutMs, () -> timedOut(number));
        pauseGate.pause(PauseGate.Cause.SWITCH, mode, Long.MAX_VALUE);
    }

    private synchronized void timedOut(long number) {
        if (number == pauses) {
            open();
        }
    }

    private void openIfComplete() {
        if (arrived >= expected) {
            open();
        }
    }

    private void open() {
        if (state != State.OPEN) {
            state = State.OPEN;
            pauseGate.unpause(PauseGate.Cause.SWITCH);
        }
    }
}
