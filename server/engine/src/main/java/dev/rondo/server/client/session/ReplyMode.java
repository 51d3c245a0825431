package dev.rondo.server.client.session;

/** CLIENT REPLY: whether a client gets the replies to its requests. Confined to the thread that runs its command. */
public final class ReplyMode {
    /** SKIP_NEXT lasts only during CLIENT REPLY SKIP itself. */
    public enum State {
        ON,
        OFF,
        SKIP_NEXT,
        SKIP_THIS
    }

    private State state = State.ON;

    public State state() {
        return state;
    }

    /** Continues the state that the session had on another node. */
    public void state(State newState) {
        state = newState;
    }

    /** Whether the client gets the reply to its present request. Otherwise {@link #replyDropped} must follow. */
    public boolean isOn() {
        return state == State.ON;
    }

    public void turnOn() {
        state = State.ON;
    }

    public void turnOff() {
        state = State.OFF;
    }

    /** Drops the replies to the present request and to the next one. Does nothing while replies are off. */
    public void skipNext() {
        if (state != State.OFF) {
            state = State.SKIP_NEXT;
        }
    }

    /** Called after CLIENT REPLY OFF or SKIP has suppressed a reply. */
    public void replyDropped() {
        if (state == State.SKIP_NEXT) {
            state = State.SKIP_THIS;
        } else if (state == State.SKIP_THIS) {
            state = State.ON;
        }
    }
}
