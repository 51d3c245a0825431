package dev.rondo.server.types.zset;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.MemberItems;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import java.util.List;

/** The type of sorted sets. */
public enum SortedSetType implements TypeDefinition<SortedSetValue> {
    ZSET;

    private static final SortedSetCodec CODEC = new SortedSetCodec();
    private static final Packing MEMBERS = Packing.ofCollection(
            ZSET,
            SortedSetValue::packable,
            (array, from, to) -> new SortedSetValue(PackedMembers.unpack(array, from, to)));

    @Override
    public String redisName() {
        return "zset";
    }

    @Override
    public int objectType() {
        return 3;
    }

    @Override
    public List<CommandSpec> commands() {
        return CommandFamily.concat(
                SortedSetCommands.commands(),
                SortedSetRangeCommands.commands(),
                SortedSetPopCommands.commands(),
                SortedSetAlgebraCommands.commands());
    }

    @Override
    public ValueCodec<SortedSetValue> codec() {
        return CODEC;
    }

    @Override
    public boolean isEmpty(SortedSetValue set) {
        return set.size() == 0;
    }

    @Override
    public Packing packing(SortedSetValue set) {
        return MEMBERS;
    }

    @Override
    public MemberItems<?> freeze(SortedSetValue set) {
        return CODEC.itemWriter(set);
    }

    @Override
    public void digest(SortedSetValue set, ValueDigest digest) {
        set.forEach((member, score) -> {
            digest.unordered(member, score);
            return true;
        });
    }

    @Override
    public List<String> docGroups() {
        return List.of("sorted-set");
    }
}
