package dev.rondo.server.types.list;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.encoding.Listpack;
import java.util.List;

/** The type of lists. */
public enum ListType implements TypeDefinition<ListValue> {
    LIST;

    private static final ListCodec CODEC = new ListCodec();
    private static final Packing LISTPACK = Packing.ofCollection(
            LIST, ListValue::packable, (array, from, to) -> ListValue.of(Listpack.unpack(array, from, to)));

    @Override
    public String redisName() {
        return "list";
    }

    @Override
    public int objectType() {
        return 1;
    }

    @Override
    public List<CommandSpec> commands() {
        return CommandFamily.concat(ListCommands.commands(), ListMoveCommands.commands());
    }

    @Override
    public ValueCodec<ListValue> codec() {
        return CODEC;
    }

    @Override
    public boolean isEmpty(ListValue list) {
        return list.size() == 0;
    }

    @Override
    public Packing packing(ListValue list) {
        return LISTPACK;
    }

    @Override
    public void digest(ListValue list, ValueDigest digest) {
        list.forEach(0, list.size(), digest);
    }
}
