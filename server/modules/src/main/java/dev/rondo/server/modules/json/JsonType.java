package dev.rondo.server.modules.json;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.RedisModule;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.encoding.StringBytes;
import java.util.List;

/** JSON documents, under the names that Redis's module has. */
public enum JsonType implements TypeDefinition<JsonDocument> {
    JSON;

    private static final String NAME = "ReJSON-RL";
    private static final RedisModule MODULE = new RedisModule("ReJSON", RedisModule.BUNDLED_VERSION);
    private static final ValueCodec<JsonDocument> CODEC = new JsonCodec(NAME);

    @Override
    public String redisName() {
        return NAME;
    }

    @Override
    public RedisModule module() {
        return MODULE;
    }

    @Override
    public List<String> docGroups() {
        return List.of("json");
    }

    @Override
    public ValueCodec<JsonDocument> codec() {
        return CODEC;
    }

    @Override
    public void digest(JsonDocument document, ValueDigest digest) {
        JsonWriter.forEachRun(
                document.root(), (array, from, count) -> digest.string(StringBytes.of(array, from, count)));
    }

    @Override
    public List<CommandSpec> commands() {
        return CommandFamily.concat(
                JsonReadCommands.all(), JsonWriteCommands.all(), JsonScalarCommands.all(), JsonArrayCommands.all());
    }
}
