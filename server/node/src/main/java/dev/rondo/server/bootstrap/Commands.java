package dev.rondo.server.bootstrap;

import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.commands.ClusterCommands;
import dev.rondo.server.cluster.commands.RondoCommands;
import dev.rondo.server.cluster.commands.SafetyCommands;
import dev.rondo.server.cluster.commands.ShardAdmin;
import dev.rondo.server.cluster.commands.SlotAdmin;
import dev.rondo.server.cluster.commands.WaitCommands;
import dev.rondo.server.cluster.commands.WriteTracker;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.engine.EngineCommands;
import dev.rondo.server.gateway.LinkCommands;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.generic.PieceCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** All commands of a node, by family. */
public final class Commands {
    private Commands() {}

    /**
     * The commands that need only the keys.
     *
     * @param maxStringBytes maximum length of a string (proto-max-bulk-len)
     */
    public static List<CommandSpec> ofData(LongSupplier maxStringBytes) {
        List<CommandSpec> all = EngineCommands.ofData(BuiltIns.families(AllTypes.DEFINITIONS, maxStringBytes));
        all.add(CommandSpec.command("rondo", -2)
                .subcommands(PieceCommands.subcommands().toArray(CommandSpec[]::new))
                .container());
        return all;
    }

    /**
     * CLUSTER and RONDO. A single server has no {@code cluster} and no {@code check}, and only shards have {@code
     * shards}.
     */
    static List<CommandSpec> ofCluster(
            CoreParts core,
            @Nullable ClusterService cluster,
            @Nullable ShardService shards,
            @Nullable SafetyCheck check,
            List<CommandSpec> ofRondo) {
        SafetyCommands safety = cluster == null || check == null ? null : new SafetyCommands(cluster, check);
        SlotAdmin slots = shards == null ? SlotAdmin.UNSHARDED : new ShardAdmin(shards);
        List<CommandSpec> all = new ArrayList<>(new ClusterCommands(
                        shards, safety, () -> core.node().observers().load().slots())
                .commands());
        Supplier<ClusterService> required =
                () -> Optional.ofNullable(cluster).orElseThrow(() -> new CommandException(Errors.CLUSTER_DISABLED));
        all.addAll(new RondoCommands(required, safety, slots, core.config, ofRondo).commands());
        return all;
    }

    /** WAIT, WAITAOF and ROLE. */
    static List<CommandSpec> ofReplicas(CoreParts core, WriteTracker tracker, CommandSpec role) {
        List<CommandSpec> all =
                new ArrayList<>(new WaitCommands(tracker).commands(core.config.get(Config.COMMIT_MODE)));
        all.add(role);
        return all;
    }

    /** Adds the subcommands of RONDO that other nodes use on their links to this one. */
    static List<CommandSpec> withLinks(NodeParts parts, List<CommandSpec> ofRondo) {
        List<CommandSpec> all = new ArrayList<>(new LinkCommands(parts).subcommands());
        all.addAll(ofRondo);
        return all;
    }
}
