package dev.rondo.server.bootstrap;

import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.modules.Modules;
import dev.rondo.server.types.BuiltIns;
import java.util.List;
import java.util.stream.Stream;

/** The data types of this program: the classic ones of Redis, and those of the modules. */
public final class AllTypes {
    /** The types besides strings. */
    public static final List<TypeDefinition<?>> DEFINITIONS = Stream.concat(
                    BuiltIns.DEFINITIONS.stream(), Modules.DEFINITIONS.stream())
            .toList();

    /** Reads values of all types. */
    public static final DataTypes TYPES = new DataTypes(DEFINITIONS);

    private AllTypes() {}
}
