package dev.rondo.compat.chaos;

import java.util.List;
import java.util.Map;

/** One request of a {@link CrashClient}, and what it changes. Used by one thread at a time. */
final class CrashWrite {
    /** The value of a key that does not exist. */
    static final String ABSENT = "(no key)";

    private static final long NEVER = Long.MAX_VALUE;

    private final List<List<String>> commands;
    private final Map<String, String> changes;
    private final String lastReply;
    private final boolean isTransaction;
    private long acknowledgedNs = NEVER;
    private long order;

    /**
     * Creates a write that was not sent yet.
     *
     * @param commands one command, or all of a transaction
     * @param changes the new values of the keys
     * @param lastReply the reply to the last command; empty if it is an array
     */
    CrashWrite(List<List<String>> commands, Map<String, String> changes, String lastReply) {
        this.commands = commands;
        this.changes = changes;
        this.lastReply = lastReply;
        this.isTransaction = commands.size() > 1;
    }

    List<List<String>> commands() {
        return commands;
    }

    String lastReply() {
        return lastReply;
    }

    boolean isTransaction() {
        return isTransaction;
    }

    void applyTo(Map<String, String> values) {
        changes.forEach((key, value) -> {
            if (value.equals(ABSENT)) {
                values.remove(key);
            } else {
                values.put(key, value);
            }
        });
    }

    /**
     * Notes that the reply has come.
     *
     * @param newOrder the position of a transaction among those of all clients, counted from 1; otherwise 0
     */
    void acknowledge(long newOrder) {
        acknowledgedNs = System.nanoTime();
        order = newOrder;
    }

    boolean isAcknowledged() {
        return acknowledgedNs != NEVER;
    }

    /** When the reply came, as {@link System#nanoTime}. */
    long acknowledgedNs() {
        return acknowledgedNs;
    }

    /** The position of a transaction among those of all clients; 0 if unknown. */
    long order() {
        return order;
    }

    @Override
    public String toString() {
        return changes.toString();
    }
}
