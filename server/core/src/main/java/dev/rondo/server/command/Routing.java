package dev.rondo.server.command;

import java.util.EnumSet;

/**
 * The scope of a command: where it must run so that a sharded cluster looks like one server, and how several replies
 * become one. The gateway routes by this alone. No scope lets one node answer in place of the cluster. A command with
 * keys or a {@code request_policy} tip has the scope that follows from them; every other one must declare it.
 *
 * @param error the reply to an unsupported command; otherwise empty
 * @see <a href="https://redis.io/docs/latest/develop/reference/command-tips/">command tips</a>
 */
public record Routing(RequestPolicy request, ResponsePolicy response, String error) {
    /** The nodes that run a command. The last three are values of the tip {@code request_policy}. */
    public enum RequestPolicy {
        /** The node of the client, because the command concerns nothing but the client's connection. */
        CONNECTION,
        /** Any node, because the reply does not depend on what a node has. */
        ANY_NODE,
        /** The node of the client. Every node has all users, functions and loaded scripts, and passes changes on. */
        CLUSTER_STATE,
        /** Any node. Every node passes messages on, and counts the subscribers of the others. */
        SUBSCRIBERS,
        /** The node that serves the keys. */
        BY_KEYS,
        /** The node that serves the slot of the {@link ScanCursor} in the first argument. */
        BY_CURSOR,
        /** None: the gateway can't answer the command for the whole cluster. */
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
        /** The text of INFO, with the sums of all nodes. */
        INFO,
        /** The lines of all texts. */
        LINES,
        /** The directives that have the same value on all nodes. */
        COMMON_DIRECTIVES,
        /** The number of closed clients, or OK if one node has found the client. */
        KILLED_CLIENTS,
        ALL_SUCCEEDED,
        /** As {@link #ALL_SUCCEEDED}, without the nodes that reply NOTBUSY. */
        ONE_SUCCEEDED,
        AGG_SUM,
        AGG_LOGICAL_OR
    }

    public static final Routing CONNECTION = of(RequestPolicy.CONNECTION);
    public static final Routing ANY_NODE = of(RequestPolicy.ANY_NODE);
    public static final Routing CLUSTER_STATE = of(RequestPolicy.CLUSTER_STATE);

    public static final Routing SUBSCRIBERS = of(RequestPolicy.SUBSCRIBERS);
    public static final Routing BY_CURSOR = of(RequestPolicy.BY_CURSOR);
    /** For a command with arguments after its keys. It has no tip, because clients would split it wrongly. */
    public static final Routing MULTI_SHARD = of(RequestPolicy.MULTI_SHARD);
    /** For commands that show or change a single node. */
    public static final Routing ONE_NODE = unsupported(
            "ERR This command concerns one node. Send it to the client port of that node, not to a gateway");
    /** For commands that a server without a cluster refuses. */
    public static final Routing CLUSTER_ONLY = unsupported(Errors.CLUSTER_DISABLED);

    private static Routing of(RequestPolicy request) {
        return new Routing(request, ResponsePolicy.DEFAULT, "");
    }

    public static Routing allShards(ResponsePolicy response) {
        return new Routing(RequestPolicy.ALL_SHARDS, response, "");
    }

    public static Routing allNodes(ResponsePolicy response) {
        return new Routing(RequestPolicy.ALL_NODES, response, "");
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
            throw undeclared(
                    spec, "multi_shard needs one range of keys from the first argument to the last, or a count");
        }
        return new Routing(request, tip(spec, "response_policy:", ResponsePolicy.DEFAULT), "");
    }

    /**
     * Compares this scope with the rest of a declaration.
     *
     * @throws IllegalArgumentException if the command needs more than the scope has
     */
    void checkFits(CommandSpec spec) {
        boolean usesData = spec.hasKeys() || spec.isWholeKeyspace();
        boolean fits = switch (request) {
            case CONNECTION, ANY_NODE, SUBSCRIBERS -> !usesData && !spec.is(Flag.WRITE);
            case CLUSTER_STATE, ALL_NODES -> !usesData;
            case BY_KEYS, MULTI_SHARD -> !spec.isWholeKeyspace();
            case BY_CURSOR, ALL_SHARDS -> !spec.hasKeys();
            case UNSUPPORTED -> true;
        };
        if (!fits) {
            throw undeclared(spec, "it needs more than the scope " + request);
        }
    }

    private static boolean hasOnlyKeyGroups(CommandSpec spec) {
        return spec.keySpecs().size() == 1
                && spec.keySpecs().stream()
                        .allMatch(keys ->
                                keys.countAt() == 1 || keys.isRange() && keys.first() == 1 && keys.last() == -1);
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
