package dev.rondo.server.modules.filters;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.RedisModule;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.ModuleCodec;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.rdb.ModuleId;
import java.util.List;
import java.util.function.Supplier;

/**
 * The types of this module. The name of each is also its id in the RDB format.
 *
 * @param <V> the class of the values
 */
public final class FilterType<V extends Value & FieldWriter.Source> implements TypeDefinition<V> {
    public static final TypeDefinition<?> BLOOM =
            new FilterType<>(new ModuleId("MBbloom--", 4), RedisBloom::load, BloomCommands::all, "bf");
    /** The commands of {@link #BLOOM} serve it too. */
    public static final TypeDefinition<?> VALKEY_BLOOM =
            new FilterType<>(new ModuleId("bloomfltr", 1), ValkeyBloom::load, List::of);

    public static final TypeDefinition<?> CUCKOO =
            new FilterType<>(new ModuleId("MBbloomCF", 4), CuckooFilter::load, CuckooCommands::all, "cf");
    public static final TypeDefinition<?> COUNT_MIN =
            new FilterType<>(new ModuleId("CMSk-TYPE", 0), CountMinSketch::load, CountMinCommands::all, "cms");
    public static final TypeDefinition<?> TOP_K =
            new FilterType<>(new ModuleId("TopK-TYPE", 0), TopK::load, TopKCommands::all, "topk");
    public static final TypeDefinition<?> T_DIGEST =
            new FilterType<>(new ModuleId("TDIS-TYPE", 0), TDigest::load, TDigestCommands::all, "tdigest");

    private final ModuleCodec<V> codec;
    private final Supplier<List<CommandSpec>> commands;
    private final List<String> docGroups;

    private FilterType(
            ModuleId id, ModuleCodec.Loader<V> loader, Supplier<List<CommandSpec>> commands, String... docGroups) {
        this.codec = new ModuleCodec<>(id, (value, out) -> value.save(new FieldWriter.ToRdb(out)), loader);
        this.commands = commands;
        this.docGroups = List.of(docGroups);
    }

    @Override
    public String redisName() {
        return codec.moduleId().name();
    }

    @Override
    public RedisModule module() {
        return new RedisModule("bf", RedisModule.BUNDLED_VERSION);
    }

    @Override
    public ValueCodec<V> codec() {
        return codec;
    }

    @Override
    public void digest(V value, ValueDigest digest) {
        value.save(new FieldWriter.ToDigest(digest));
    }

    @Override
    public List<CommandSpec> commands() {
        return commands.get();
    }

    @Override
    public List<String> docGroups() {
        return docGroups;
    }
}
