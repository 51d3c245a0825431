package dev.rondo.server.types.string;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The commands on strings. The keyspace itself knows their values; see {@link dev.rondo.server.datatype.StringType}.
 *
 * @param maxStringBytes maximum length of a string (proto-max-bulk-len)
 */
public record StringFamily(LongSupplier maxStringBytes) implements CommandFamily {
    @Override
    public List<CommandSpec> commands() {
        BitAccess bits = new BitAccess(maxStringBytes);
        return CommandFamily.concat(
                StringCommands.commands(),
                new StringPartCommands(maxStringBytes).commands(),
                CounterCommands.commands(),
                ComparisonCommands.commands(),
                new BitmapCommands(bits).commands(),
                new BitFieldCommands(bits).commands(),
                HyperLogLogCommands.commands());
    }

    @Override
    public List<String> docGroups() {
        return List.of("string", "bitmap", "hyperloglog");
    }
}
