package dev.rondo.server.cluster;

import dev.rondo.server.commit.CommitRules;

/** Rules for writes without replicas. They are refused, unless a test changes this. */
public final class SimulatedRules implements CommitRules {
    public WithoutReplicas withoutReplicas = WithoutReplicas.REFUSE;

    @Override
    public long timeoutMs() {
        return 1;
    }

    @Override
    public WithoutReplicas withoutReplicas() {
        return withoutReplicas;
    }

    @Override
    public int minReplicas() {
        return 0;
    }
}
