package dev.rondo.server.types.set;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.MemberItems;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.encoding.IntSet;
import dev.rondo.server.encoding.Listpack;
import java.util.List;

/** The type of sets. */
public enum SetType implements TypeDefinition<SetValue> {
    SET;

    private static final SetCodec CODEC = new SetCodec();
    private static final Packing LISTPACK = Packing.ofCollection(
            SET, SetValue::pack, (array, from, to) -> new SetValue(Listpack.unpack(array, from, to)));
    private static final Packing INTSET = Packing.ofCollection(
            SET, SetValue::integers, (array, from, to) -> new SetValue(IntSet.unpack(array, from, to)));

    @Override
    public String redisName() {
        return "set";
    }

    @Override
    public int objectType() {
        return 2;
    }

    @Override
    public List<CommandSpec> commands() {
        return CommandFamily.concat(SetCommands.commands(), SetAlgebraCommands.commands());
    }

    @Override
    public ValueCodec<SetValue> codec() {
        return CODEC;
    }

    @Override
    public boolean isEmpty(SetValue set) {
        return set.size() == 0;
    }

    @Override
    public Packing packing(SetValue set) {
        return set.integers() != null ? INTSET : LISTPACK;
    }

    @Override
    public MemberItems<?> freeze(SetValue set) {
        return CODEC.itemWriter(set);
    }

    @Override
    public void digest(SetValue set, ValueDigest digest) {
        set.forEach(digest::unordered);
    }
}
