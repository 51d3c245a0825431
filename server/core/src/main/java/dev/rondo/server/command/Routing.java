package dev.rondo.server.command;

import java.util.EnumSet;

/**
 * Where a command must run so that a cluster looks like one server, and how several replies become one. The gateway
 * routes by this alone. Most commands need not declare it, because it follows from their tips or their keys.
 *
 * @param error the reply to an unsupported command; otherwise empty
 * @see <a href="https://redis.io/docs/latest/develop/reference/command-tips/">command tips</a>
 */
public record Routing(RequestPolicy request, ResponsePolicy response, String error) {
    /** The nodes that run a command. The last three are values of the tip {@code request_policy}. */
    public enum RequestPolicy {
        /** The node of the client. The command concerns the connection or this node, or informs the others itself. */
        LOCAL,
        /** Any node gives a valid reply. So the command can be part of a transaction that another node runs. */
        ANY_NODE,
        /** The node that serves the keys. */
        BY_KEYS,
        /** The node that serves the slot of the {@link ScanCursor} in the first argument. */
        BY_CURSOR,
        /** None: the command makes no sense for a cluster that looks like one server. */
        UNSUPPORTED,
        /** The nodes of the keys, with one command for each slot. */
        MULTI_SHARD,
        /**
         * All nodes, since each is a primary. A command on the whole keyspace covers each slot exactly once; its body
         * must use {@link SlotScope#reporting}.
         */
        ALL_SHARDS,
        ALL_NODES
    }

    /** How replies are aggregated. The last four are values of the tip {@code response_policy}. */
    public enum ResponsePolicy {
        /** The elements of all arrays. For a command with keys, they are in the order of the keys. */
        DEFAULT,
        /** A random reply among those that are not null. */
        RANDOM,
        /** The text of INFO, with the keys of all nodes. */
        INFO,
        ALL_SUCCEEDED,
        /** As {@link #ALL_SUCCEEDED}, without the nodes that reply NOTBUSY. */
        ONE_SUCCEEDED,
        AGG_SUM,
        AGG_LOGICAL_AND
    }

    public static final Routing LOCAL = of(RequestPolicy.LOCAL);
    public static final Routing ANY_NODE = of(RequestPolicy.ANY_NODE);
    public static final Routing BY_CURSOR = of(RequestPolicy.BY_CURSOR);
    /** For commands that a server without a cluster refuses. */
    public static final Routing CLUSTER_ONLY = unsupported(Errors.CLUSTER_DISABLED);

    private static Routing of(RequestPolicy request) {
        return new Routing(request, ResponsePolicy.DEFAULT, "");
    }

    public static Routing allShards(ResponsePolicy response) {
        return new Routing(RequestPolicy.ALL_SHARDS, response, "");
    }

    public static Routing unsupported(String error) {
        return new Routing(RequestPolicy.UNSUPPORTED, ResponsePolicy.DEFAULT, error);
    }

    /**
     * The routing that follows from the tips of a command or, if these name no policy, from its keys.
     *
     * @throws IllegalArgumentException if none follows
     */
    static Routing impliedBy(CommandSpec spec) {
        RequestPolicy request = tip(spec, "request_policy:", RequestPolicy.BY_KEYS);
        if (request == RequestPolicy.BY_KEYS && !spec.hasKeys()) {
            throw undeclared(spec, "it has neither keys nor a request_policy tip");
        }
        if (request == RequestPolicy.MULTI_SHARD && !hasOnlyKeyGroups(spec)) {
            throw undeclared(spec, "multi_shard needs one range of keys from the first argument to the last");
        }
        return new Routing(request, tip(spec, "response_policy:", ResponsePolicy.DEFAULT), "");
    }

    private static boolean hasOnlyKeyGroups(CommandSpec spec) {
        return spec.keySpecs().size() == 1
                && spec.keySpecs().stream().allMatch(keys -> keys.isRange() && keys.first() == 1 && keys.last() == -1);
    }

    private static <P extends Enum<P>> P tip(CommandSpec spec, String prefix, P otherwise) {
        for (String tip : spec.tips()) {
            if (tip.startsWith(prefix)) {
                return EnumSet.allOf(otherwise.getDeclaringClass()).stream()
                        .filter(policy -> tip.equalsIgnoreCase(prefix + policy.name()))
                        .findAny()
                        .orElseThrow(() -> undeclared(spec, "the gateway can't follow the tip " + tip));
            }
        }
        return otherwise;
    }

    private static IllegalArgumentException undeclared(CommandSpec spec, String reason) {
        return new IllegalArgumentException("The command " + spec.fullName() + " must declare its routing: " + reason);
    }
}
