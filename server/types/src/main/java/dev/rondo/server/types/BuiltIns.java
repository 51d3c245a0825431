package dev.rondo.server.types;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.types.generic.GenericFamily;
import dev.rondo.server.types.geo.GeoFamily;
import dev.rondo.server.types.hash.HashType;
import dev.rondo.server.types.list.ListType;
import dev.rondo.server.types.set.SetType;
import dev.rondo.server.types.stream.StreamType;
import dev.rondo.server.types.string.StringFamily;
import dev.rondo.server.types.zset.SortedSetType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Registers the classic data types and their commands. A node uses no other class of these packages. */
public final class BuiltIns {
    /** The types besides strings. */
    public static final List<TypeDefinition<?>> DEFINITIONS =
            List.of(ListType.LIST, HashType.HASH, SetType.SET, SortedSetType.ZSET, StreamType.STREAM);

    /** Reads values of these types, but not those of modules. */
    public static final DataTypes TYPES = new DataTypes(DEFINITIONS);

    private BuiltIns() {}

    /**
     * The commands of some types, and those that have no type of their own.
     *
     * @param maxStringBytes maximum length of a string (proto-max-bulk-len)
     */
    public static List<CommandFamily> families(List<TypeDefinition<?>> types, LongSupplier maxStringBytes) {
        List<CommandFamily> all = new ArrayList<>();
        all.add(new StringFamily(maxStringBytes));
        all.addAll(types);
        all.add(new GeoFamily());
        all.add(new GenericFamily());
        return all;
    }
}
