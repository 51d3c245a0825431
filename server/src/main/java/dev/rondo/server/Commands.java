package dev.rondo.server;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.admin.AclCommands;
import dev.rondo.server.command.admin.ConfigCommands;
import dev.rondo.server.command.admin.DebugCommands;
import dev.rondo.server.command.admin.IntrospectionCommands;
import dev.rondo.server.command.admin.LatencyCommands;
import dev.rondo.server.command.admin.MemoryCommands;
import dev.rondo.server.command.admin.ModuleCommands;
import dev.rondo.server.command.admin.ObserverCommands;
import dev.rondo.server.command.admin.ReplicaOfCommands;
import dev.rondo.server.command.admin.ServerCommands;
import dev.rondo.server.command.admin.SnapshotCommands;
import dev.rondo.server.command.connection.ClientCommands;
import dev.rondo.server.command.connection.ConnectionCommands;
import dev.rondo.server.command.connection.PubSubCommands;
import dev.rondo.server.command.connection.TransactionCommands;
import dev.rondo.server.command.migrate.MigrateCommand;
import dev.rondo.server.command.script.FunctionCommands;
import dev.rondo.server.command.script.ScriptCommands;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.types.generic.DumpCommands;
import dev.rondo.server.types.generic.ExpiryCommands;
import dev.rondo.server.types.generic.KeyCommands;
import dev.rondo.server.types.generic.KeyspaceCommands;
import dev.rondo.server.types.generic.ObjectCommands;
import dev.rondo.server.types.generic.ScanCommands;
import dev.rondo.server.types.generic.SortCommands;
import dev.rondo.server.types.geo.GeoCommands;
import dev.rondo.server.types.geo.GeoSearchCommands;
import dev.rondo.server.types.hash.HashCommands;
import dev.rondo.server.types.hash.HashExpiryCommands;
import dev.rondo.server.types.list.ListCommands;
import dev.rondo.server.types.list.ListMoveCommands;
import dev.rondo.server.types.set.SetAlgebraCommands;
import dev.rondo.server.types.set.SetCommands;
import dev.rondo.server.types.stream.StreamClaimCommands;
import dev.rondo.server.types.stream.StreamCommands;
import dev.rondo.server.types.stream.StreamGroupCommands;
import dev.rondo.server.types.stream.StreamInfoCommands;
import dev.rondo.server.types.stream.StreamReadCommands;
import dev.rondo.server.types.string.BitAccess;
import dev.rondo.server.types.string.BitFieldCommands;
import dev.rondo.server.types.string.BitmapCommands;
import dev.rondo.server.types.string.ComparisonCommands;
import dev.rondo.server.types.string.CounterCommands;
import dev.rondo.server.types.string.HyperLogLogCommands;
import dev.rondo.server.types.string.StringCommands;
import dev.rondo.server.types.string.StringPartCommands;
import dev.rondo.server.types.zset.SortedSetAlgebraCommands;
import dev.rondo.server.types.zset.SortedSetCommands;
import dev.rondo.server.types.zset.SortedSetPopCommands;
import dev.rondo.server.types.zset.SortedSetRangeCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** All commands of a node, by family. */
public final class Commands {
    private Commands() {}

    /**
     * The commands that need only the keys.
     *
     * @param maxStringBytes maximum length of a string (proto-max-bulk-len)
     */
    public static List<CommandSpec> ofData(LongSupplier maxStringBytes) {
        List<CommandSpec> all = new ArrayList<>();
        all.addAll(StringCommands.commands());
        all.addAll(new StringPartCommands(maxStringBytes).commands());
        all.addAll(CounterCommands.commands());
        all.addAll(ComparisonCommands.commands());
        BitAccess bits = new BitAccess(maxStringBytes);
        all.addAll(new BitmapCommands(bits).commands());
        all.addAll(new BitFieldCommands(bits).commands());
        all.addAll(HyperLogLogCommands.commands());
        all.addAll(ListCommands.commands());
        all.addAll(ListMoveCommands.commands());
        all.addAll(HashCommands.commands());
        all.addAll(HashExpiryCommands.commands());
        all.addAll(SetCommands.commands());
        all.addAll(SetAlgebraCommands.commands());
        all.addAll(KeyCommands.commands());
        all.addAll(ExpiryCommands.commands());
        all.addAll(KeyspaceCommands.commands());
        all.addAll(ScanCommands.commands());
        all.addAll(ObjectCommands.commands());
        all.addAll(DumpCommands.commands());
        all.addAll(SortCommands.commands());
        all.addAll(SortedSetCommands.commands());
        all.addAll(SortedSetRangeCommands.commands());
        all.addAll(SortedSetPopCommands.commands());
        all.addAll(SortedSetAlgebraCommands.commands());
        all.addAll(GeoCommands.commands());
        all.addAll(GeoSearchCommands.commands());
        all.addAll(StreamCommands.commands());
        all.addAll(StreamReadCommands.commands());
        all.addAll(StreamGroupCommands.commands());
        all.addAll(StreamClaimCommands.commands());
        all.addAll(StreamInfoCommands.commands());
        all.addAll(TransactionCommands.commands());
        return all;
    }

    /** The commands about connections and the node itself. */
    public static List<CommandSpec> ofNode(NodeParts parts) {
        List<CommandSpec> all = new ArrayList<>();
        all.addAll(new ConnectionCommands(parts).commands());
        all.addAll(new ClientCommands(parts).commands());
        all.addAll(new ServerCommands(parts).commands());
        all.addAll(new ConfigCommands(parts).commands());
        all.addAll(new IntrospectionCommands(parts).commands());
        all.addAll(new PubSubCommands(parts).commands());
        all.addAll(new AclCommands(parts).commands());
        all.addAll(new DebugCommands(parts).commands());
        all.addAll(new MemoryCommands(parts).commands());
        all.addAll(ModuleCommands.commands());
        all.addAll(new SnapshotCommands(parts).commands());
        all.addAll(new MigrateCommand(parts).commands());
        all.addAll(ReplicaOfCommands.commands());
        all.addAll(new ObserverCommands(parts).commands());
        all.addAll(new LatencyCommands(parts).commands());
        all.addAll(new ScriptCommands(parts.scripts()).commands());
        all.addAll(new FunctionCommands(parts.scripts()).commands());
        return all;
    }
}
