package dev.rondo.server.config;

import java.util.List;
import java.util.function.Predicate;

/**
 * Refuses values that ask for a safety which this node does not give, because of its form or its other directives.
 * {@link StockDirectives} refuses those that no node follows.
 */
public final class SafetyDirectives {
    private record Rule(Predicate<Config> isBroken, String refusal) {}

    private static final List<Rule> ALL = List.of(
            new Rule(
                    config -> config.form() == Form.SHARDED && config.get(StockDirectives.FULL_COVERAGE),
                    "cluster-require-full-coverage yes: the other slots are served while some have no node, and only"
                            + " requests for those get CLUSTERDOWN; leave it out"),
            new Rule(
                    config -> config.form() == Form.SHARDED && !config.get(StockDirectives.SHARD_CHANNELS_WHEN_DOWN),
                    "cluster-allow-pubsubshard-when-down no: a node serves the shard channels of its slots while others"
                            + " have no node; leave it out"),
            new Rule(
                    config -> config.form() == Form.REPLICATED && config.get(StockDirectives.REPLICA_PRIORITY) == 0,
                    "replica-priority 0: every node of a replicated server can become the primary; leave it out, or run"
                            + " this copy as a single server with replicaof"),
            new Rule(
                    config -> config.form() == Form.REPLICATED
                            && config.get(Config.REPLICA_PORT) > 0
                            && !config.get(StockDirectives.REPLICA_ANNOUNCED),
                    "replica-announced no: clients learn of every node with a replica-port; leave one of them out"),
            new Rule(
                    config -> config.form() != Form.SINGLE
                            && config.get(Config.TLS_REPLICATION)
                            && config.get(Config.ALLOW_OPEN_BUS)
                            && config.get(Config.CLUSTER_SECRET).isEmpty(),
                    "tls-replication yes: the TLS between the nodes comes from cluster-secret; give all nodes one"),
            new Rule(
                    config -> config.form() == Form.SINGLE && asksForReplicas(config),
                    "replicas: a single server has none; add join for a replicated server, or leave it out"),
            new Rule(
                    config -> config.get(Config.BACKUP_TARGET).isEmpty()
                            && !(hasDefault(config, Config.BACKUP_INTERVAL) && hasDefault(config, Config.BACKUP_KEEP)),
                    "backup-interval and backup-keep need backup-target; set it, or leave them out"));

    private SafetyDirectives() {}

    /** Checks the configuration of a starting node, and from then on each change. Its secrets must be loaded. */
    public static void enforce(Config config) throws ConfigException {
        for (Rule rule : ALL) {
            if (rule.isBroken.test(config)) {
                throw new ConfigException(rule.refusal);
            }
            config.checkChanges(next -> {
                // A value that has come from the cluster must not block other changes.
                if (rule.isBroken.test(next) && !rule.isBroken.test(config)) {
                    throw new ConfigException(rule.refusal);
                }
            });
        }
    }

    /** The default asks for nothing, even if it is given: the settings in a single server's backup have it. */
    private static boolean asksForReplicas(Config config) {
        return config.get(Config.REPLICAS) > 0 && !hasDefault(config, Config.REPLICAS);
    }

    private static boolean hasDefault(Config config, Directive<?> directive) {
        return config.get(directive).equals(directive.defaultValue());
    }
}
