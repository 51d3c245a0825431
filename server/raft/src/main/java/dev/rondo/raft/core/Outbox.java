package dev.rondo.raft.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The messages of the next output. */
final class Outbox {
    private final Set<Rule> rules;
    private List<Message> now = new ArrayList<>();
    private List<Message> whenStored = new ArrayList<>();

    Outbox(Set<Rule> rules) {
        this.rules = rules;
    }

    /** Adds a message that need not wait for the disk. */
    void sendNow(Message message) {
        now.add(message);
    }

    /** Adds a message that must wait for this output's writes. */
    void sendWhenStored(Message message) {
        (rules.contains(Rule.PROMISE_WHEN_STORED) ? whenStored : now).add(message);
    }

    List<Message> takeNow() {
        List<Message> taken = now;
        now = new ArrayList<>();
        return taken;
    }

    List<Message> takeWhenStored() {
        List<Message> taken = whenStored;
        whenStored = new ArrayList<>();
        return taken;
    }
}
