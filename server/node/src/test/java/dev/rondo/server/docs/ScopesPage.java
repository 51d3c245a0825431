package dev.rondo.server.docs;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes the scope of every command from its declaration. */
final class ScopesPage {
    private static final String INTRODUCTION = """
            # Commands at the gateway

            The [gateway](../operating/gateway.md) of a sharded cluster answers a command for the whole cluster, or
            refuses it. A transaction, script or function runs on one node. So it can't have the commands in *italics*.
            A script can still use KEYS and SCAN for [its own hash tag](../operating/gateway.md#scripts).

            | scope | commands |
            |---|---|
            """;

    private ScopesPage() {}

    static String render(CommandTable commands) {
        Map<String, String> namesByScope = commands.all().stream()
                .filter(spec -> !spec.isContainer() || spec.acceptsArity(1))
                .sorted(Comparator.comparing(
                                (CommandSpec spec) -> spec.routing().error())
                        .thenComparing(spec -> spec.routing().request())
                        .thenComparing(CommandSpec::fullName))
                .collect(Collectors.groupingBy(
                        ScopesPage::scope,
                        LinkedHashMap::new,
                        Collectors.mapping(ScopesPage::name, Collectors.joining(", "))));
        StringBuilder text = new StringBuilder(INTRODUCTION);
        namesByScope.forEach((scope, names) -> text.append("| " + scope + " | " + names + " |\n"));
        return text.toString();
    }

    private static String name(CommandSpec spec) {
        String name = spec.fullName().replace('|', ' ').toUpperCase(Locale.ROOT);
        return spec.needsOnlyOneNode() || spec.isNotQueued() ? name : "*" + name + "*";
    }

    private static String scope(CommandSpec spec) {
        return switch (spec.routing().request()) {
            case CONNECTION -> "the client's connection";
            case ANY_NODE -> "any node gives the reply";
            case CLUSTER_STATE -> "the cluster's users, functions and scripts";
            case SUBSCRIBERS -> "the subscribers of all nodes";
            case BY_KEYS -> "the node of the keys";
            case MULTI_SHARD -> "the nodes of the keys";
            case BY_CURSOR, ALL_SHARDS, ALL_NODES -> spec.isWholeKeyspace() ? "all slots" : "all nodes";
            case UNSUPPORTED -> "refused: " + spec.routing().error().substring("ERR ".length());
        };
    }
}
