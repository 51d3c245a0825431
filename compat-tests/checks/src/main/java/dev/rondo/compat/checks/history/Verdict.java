package dev.rondo.compat.checks.history;

import java.util.List;

/**
 * The result of a check.
 *
 * @param findings the violations and what could not be decided, each with the operations that show it
 */
public record Verdict(Answer answer, List<String> findings) {
    /** Whether the history keeps the promise. */
    public enum Answer {
        HOLDS,
        VIOLATED,
        /** No violation was found, but not everything could be checked within the limits on memory. */
        UNDECIDED
    }

    public boolean holds() {
        return answer == Answer.HOLDS;
    }

    @Override
    public String toString() {
        return answer + "\n" + String.join("\n", findings);
    }
}
