package dev.rondo.server.gateway;

import dev.rondo.server.command.ChannelUse;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;

/** Where the gateway runs a command. This follows from the declaration of the command alone. */
enum Route {
    /** On this node, which has all that the command needs. */
    LOCAL,
    /** On this node, as soon as it knows the subscribers of the others. */
    PUBSUB,
    /** On the node of its keys. */
    BY_KEYS,
    /** As {@link #BY_KEYS}, on an exclusive link: it can take long, or depends on the connection. */
    EXCLUSIVE,
    /** On the nodes of its keys, one command for each slot, unless a command can cross slots. */
    MULTI_SHARD,
    /** On all nodes. */
    ALL_NODES,
    /** On the nodes of all slots. */
    ALL_SLOTS,
    SCAN,
    WATCH,
    UNWATCH,
    EXEC,
    SUBSCRIBE,
    /** Nowhere: it is about a cluster, or about one node. */
    UNSUPPORTED;

    static Route of(CommandSpec spec) {
        return switch (spec.transactionRole()) {
            case WATCH -> WATCH;
            case UNWATCH, DISCARD, RESET -> UNWATCH;
            case EXEC -> EXEC;
            case NONE, MULTI -> byPolicy(spec);
        };
    }

    private static Route byPolicy(CommandSpec spec) {
        return switch (spec.routing().request()) {
            case CONNECTION -> subscribes(spec) ? SUBSCRIBE : LOCAL;
            case ANY_NODE, CLUSTER_STATE -> LOCAL;
            case SUBSCRIBERS -> spec.channelUse() == ChannelUse.PUBLISH ? LOCAL : PUBSUB;
            case BY_KEYS -> mayTakeLong(spec) ? EXCLUSIVE : BY_KEYS;
            case BY_CURSOR -> SCAN;
            case MULTI_SHARD -> MULTI_SHARD;
            case ALL_SHARDS -> spec.isWholeKeyspace() ? ALL_SLOTS : ALL_NODES;
            case ALL_NODES -> ALL_NODES;
            case UNSUPPORTED -> UNSUPPORTED;
        };
    }

    private static boolean subscribes(CommandSpec spec) {
        return spec.channelUse() == ChannelUse.SUBSCRIBE || spec.channelUse() == ChannelUse.SUBSCRIBE_PATTERN;
    }

    private static boolean mayTakeLong(CommandSpec spec) {
        return spec.is(Flag.BLOCKING) || spec.is(Flag.NETWORK_IO) || spec.runsOn() != CommandSpec.RunsOn.EVENT_LOOP;
    }
}
