package dev.rondo.compat.checks.scenario;

/**
 * Counts the rounds of a client. A client that gets hardly anything but errors proves nothing. The share of conclusive
 * rounds would be a poor measure, because rounds fail fast while nodes are down. So the tally counts the checks that
 * had a conclusive round to judge. For one thread.
 */
public final class Tally {
    private static final int MIN_CONCLUSIVE = 3;
    private static final int MIN_USEFUL_CHECKS_PERCENT = 33;

    private final boolean isLight;
    private long rounds;
    private long conclusive;
    private long conclusiveAtLastCheck;
    private int checks;
    private int usefulChecks;

    /** A light client may play less often than the checks come, so only its number of rounds counts. */
    Tally(boolean isLight) {
        this.isLight = isLight;
    }

    void add(boolean isConclusive) {
        rounds++;
        conclusive += isConclusive ? 1 : 0;
    }

    void addCheck() {
        checks++;
        usefulChecks += conclusive > conclusiveAtLastCheck ? 1 : 0;
        conclusiveAtLastCheck = conclusive;
    }

    /** Whether enough rounds were conclusive. */
    public boolean isEnough() {
        return conclusive >= MIN_CONCLUSIVE && (isLight || usefulChecks * 100 >= checks * MIN_USEFUL_CHECKS_PERCENT);
    }

    @Override
    public String toString() {
        return rounds + " rounds, " + conclusive + " conclusive (in " + usefulChecks + " of " + checks + " checks)";
    }
}
