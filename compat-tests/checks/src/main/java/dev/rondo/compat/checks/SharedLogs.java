package dev.rondo.compat.checks;

import java.util.SplittableRandom;

/** The keys to which all clients append. A new key replaces a key that is long enough. Thread-safe. */
final class SharedLogs {
    private static final int KEYS = 48;
    private static final int MAX_TOKENS = 300;

    private final History history;
    private final KeyLog[] current = new KeyLog[KEYS];
    private int generation;

    SharedLogs(History history) {
        this.history = history;
        for (int i = 0; i < KEYS; i++) {
            current[i] = newLog(i);
        }
    }

    synchronized KeyLog pick(SplittableRandom random) {
        int index = random.nextInt(KEYS);
        if (current[index].size() >= MAX_TOKENS) {
            current[index] = newLog(index);
        }
        return current[index];
    }

    private KeyLog newLog(int index) {
        return history.newLog(KeyLog.Kind.APPENDS, "appends:" + index + ":" + generation++);
    }
}
