package dev.rondo.server.gateway;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import java.util.Map;
import java.util.Set;

/** Where the gateway runs a command. */
enum Route {
    /** On this node, whatever the command does. */
    HERE,
    /** On the node of its keys. */
    BY_KEYS,
    /** As {@link #BY_KEYS}, on a connection of its own: it can take long, or depends on the connection. */
    ALONE,
    /** On the nodes of its keys, one command for each slot, unless a command can cross slots. */
    SPLIT,
    /** On all nodes. */
    EVERYWHERE,
    /** On the nodes of all slots. */
    ALL_SLOTS,
    SCAN,
    WATCH,
    UNWATCH,
    EXEC,
    SUBSCRIBE,
    /** Nowhere: it is about a cluster, or about one node. */
    REFUSED;

    static final Map<String, Merge> MERGES = Map.ofEntries(
            Map.entry("acl|deluser", Merge.FIRST),
            Map.entry("acl|load", Merge.FIRST),
            Map.entry("acl|save", Merge.FIRST),
            Map.entry("acl|setuser", Merge.FIRST),
            Map.entry("config|resetstat", Merge.FIRST),
            Map.entry("config|rewrite", Merge.FIRST),
            Map.entry("config|set", Merge.FIRST),
            Map.entry("dbsize", Merge.SUM),
            Map.entry("flushall", Merge.FIRST),
            Map.entry("flushdb", Merge.FIRST),
            Map.entry("function|kill", Merge.KILLED),
            Map.entry("info", Merge.INFO),
            Map.entry("keys", Merge.ALL_ELEMENTS),
            Map.entry("randomkey", Merge.ANY),
            Map.entry("script|exists", Merge.EACH_MINIMUM),
            Map.entry("script|flush", Merge.FIRST),
            Map.entry("script|kill", Merge.KILLED),
            Map.entry("script|load", Merge.FIRST));

    static final Map<String, Split.Kind> SPLITS = Map.of(
            "del", Split.Kind.REMOVAL,
            "exists", Split.Kind.COUNT,
            "mget", Split.Kind.VALUES,
            "mset", Split.Kind.PAIRS,
            "touch", Split.Kind.COUNT,
            "unlink", Split.Kind.REMOVAL);

    private static final String NO_CLUSTER = "ERR This instance has cluster support disabled";
    private static final Map<String, String> REFUSALS = Map.of(
            "asking", NO_CLUSTER,
            "readonly", NO_CLUSTER,
            "readwrite", NO_CLUSTER,
            "client|tracking", "ERR Client-side caching does not work through the gateway",
            "ssubscribe", "ERR Shard channels do not work through the gateway; use SUBSCRIBE and PUBLISH",
            "wait", "ERR WAIT does not work through the gateway",
            "waitaof", "ERR WAITAOF does not work through the gateway");

    /** Commands without keys that another node can run in a transaction. None of them changes its connection. */
    private static final Set<String> IN_TRANSACTION =
            Set.of("echo", "eval", "evalsha", "fcall", "ping", "publish", "time");

    static Route of(CommandSpec spec) {
        String name = spec.fullName();
        return switch (name) {
            case "scan" -> SCAN;
            case "watch" -> WATCH;
            case "unwatch", "discard", "reset" -> UNWATCH;
            case "exec" -> EXEC;
            case "subscribe", "psubscribe" -> SUBSCRIBE;
            case "sunsubscribe" -> HERE;
            default -> ofOther(spec, name);
        };
    }

    private static Route ofOther(CommandSpec spec, String name) {
        if (REFUSALS.containsKey(name) || name.startsWith("cluster|") || name.equals("client|maint_notifications")) {
            return REFUSED;
        } else if (SPLITS.containsKey(name)) {
            return SPLIT;
        } else if (MERGES.containsKey(name)) {
            return spec.isWholeKeyspace() ? ALL_SLOTS : EVERYWHERE;
        } else if (!spec.hasKeys()) {
            return HERE;
        }
        boolean takesLong =
                spec.is(Flag.BLOCKING) || spec.lane() != CommandSpec.Lane.EVENT_LOOP || name.equals("migrate");
        return takesLong ? ALONE : BY_KEYS;
    }

    /** The error for a command that is {@link #REFUSED}. */
    static String refusal(CommandSpec spec) {
        return REFUSALS.getOrDefault(spec.fullName(), NO_CLUSTER);
    }

    /** Whether a command can be queued in a transaction, which another node may run. */
    static boolean mayBeQueued(CommandSpec spec) {
        return spec.hasKeys() && !spec.isOnShardChannels() || IN_TRANSACTION.contains(spec.name());
    }
}
