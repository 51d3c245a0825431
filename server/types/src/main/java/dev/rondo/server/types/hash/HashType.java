package dev.rondo.server.types.hash;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.MemberItems;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import java.util.List;

/** The type of hashes. */
public enum HashType implements TypeDefinition<HashValue> {
    HASH;

    private static final HashCodec CODEC = new HashCodec();
    private static final Packing LISTPACK = Packing.ofCollection(
            HASH, HashValue::packable, (array, from, to) -> new HashValue(Listpack.unpack(array, from, to)));

    @Override
    public String redisName() {
        return "hash";
    }

    @Override
    public int objectType() {
        return 4;
    }

    @Override
    public List<CommandSpec> commands() {
        return CommandFamily.concat(
                HashCommands.commands(), HashExpiryCommands.commands(), CombinedHashCommands.commands());
    }

    @Override
    public ValueCodec<HashValue> codec() {
        return CODEC;
    }

    @Override
    public boolean isEmpty(HashValue hash) {
        return hash.size() == 0;
    }

    @Override
    public Packing packing(HashValue hash) {
        return LISTPACK;
    }

    @Override
    public MemberItems<?> freeze(HashValue hash) {
        return CODEC.itemWriter(hash);
    }

    @Override
    public void digest(HashValue hash, ValueDigest digest) {
        hash.forEach((field, value) -> {
            digest.unordered(field, value);
            long expireAtMs = hash.expiryOf(field);
            if (expireAtMs != HashValue.NO_EXPIRY && digest.includesMetadata()) {
                digest.unordered(field, (double) expireAtMs);
            }
        });
    }

    @Override
    public void removeExpiredParts(Call call, Slot home, Entry entry) {
        ExpiredFields.removeEarliest(call, home, entry);
    }
}
