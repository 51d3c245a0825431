package dev.rondo.server.bootstrap.directives;

import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Form;
import dev.rondo.server.consensus.placement.GroupPlanner;

/** The rules for commits, as the directives define them at present. Thread-safe. */
public final class ConfiguredCommits implements CommitRules {
    private static final String REPLICA = "replica";
    private static final String NEEDS_JOIN = "; --join makes it a replicated server";

    private final Config config;
    // Every command reads these, and finding a directive takes longer than a field.
    private volatile boolean waits;
    private volatile boolean continues;
    private volatile int minReplicas;
    private volatile boolean crossesSlots;

    public ConfiguredCommits(Config config) {
        this.config = config;
        config.whenChanged(this::refresh);
        refresh();
    }

    private void refresh() {
        waits = config.get(Config.COMMIT_MODE).equals(REPLICA);
        continues = config.get(Config.COMMIT_WITHOUT_REPLICAS).equals("continue");
        minReplicas = config.get(Config.MIN_REPLICAS_TO_WRITE);
        crossesSlots = config.form() == Form.SHARDED && config.get(Config.CROSS_SLOT_TRANSACTIONS);
    }

    /**
     * Rejects a configuration that can never work.
     *
     * @throws ConfigException with a sentence that says why
     */
    public static void check(Config config) throws ConfigException {
        if (config.form() == Form.REPLICATED) {
            return; // the other rules are about slots
        }
        if (isRaft(config)) {
            checkRaft(config);
        } else if (config.get(Config.CROSS_SLOT_TRANSACTIONS)) {
            throw new ConfigException("cross-slot-transactions yes needs commit-mode raft: the other commit modes can't"
                    + " change several slots at once");
        }
        if (!config.get(Config.COMMIT_MODE).equals(REPLICA)) {
            return;
        }
        if (!config.get(Config.CLUSTER_ENABLED)) {
            throw new ConfigException(
                    "commit-mode replica: a node with cluster-enabled no has no replicas to wait for" + NEEDS_JOIN);
        }
        if (config.get(Config.REPLICAS) == 0
                && config.get(Config.COMMIT_WITHOUT_REPLICAS).equals("refuse")) {
            throw new ConfigException("commit-mode replica: with replicas 0 every write would be refused;"
                    + " choose more, or commit-without-replicas continue");
        }
    }

    /** Whether Raft groups have the keys. This can't change while a node runs. */
    public static boolean usesRaft(Config config) {
        return config.form() == Form.REPLICATED || isRaft(config);
    }

    /** Whether the commit mode is {@code raft}. */
    public static boolean isRaft(Config config) {
        return config.get(Config.COMMIT_MODE).equals("raft");
    }

    private static void checkRaft(Config config) throws ConfigException {
        if (!config.get(Config.CLUSTER_ENABLED)) {
            throw new ConfigException(
                    "commit-mode raft: a node with cluster-enabled no has no majority to wait for" + NEEDS_JOIN);
        }
        if (config.get(Config.APPEND_ONLY)) {
            throw new ConfigException("commit-mode raft keeps the data in a log of its own; leave out appendonly yes");
        }
        int followers = GroupPlanner.votersFor(config.get(Config.REPLICAS)) - 1;
        if (config.get(Config.MIN_REPLICAS_TO_WRITE) > followers) {
            throw new ConfigException("commit-mode raft: a slot has at most " + followers
                    + " replicas, so every write would be refused; lower min-replicas-to-write");
        }
    }

    @Override
    public boolean waitsForReplicas() {
        return waits;
    }

    @Override
    public long timeoutMs() {
        return config.get(Config.COMMIT_TIMEOUT_MS);
    }

    @Override
    public WithoutReplicas withoutReplicas() {
        return continues ? WithoutReplicas.CONTINUE : WithoutReplicas.REFUSE;
    }

    @Override
    public int minReplicas() {
        return minReplicas;
    }

    @Override
    public boolean allowsSeveralSlots() {
        return crossesSlots;
    }
}
