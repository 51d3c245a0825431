package dev.rondo.server.types.generic;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.MemberDecoder;
import dev.rondo.server.datatype.StringType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue;
import dev.rondo.server.types.list.ListValue;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * RESTORE for a value that is too large for one request. Its payload is collected in a list, the staging key, and
 * later requests turn that list into the value. The list is ordinary data with an expiry. So it counts as memory, goes
 * through failovers and restarts, and does not outlive its sender for long. Each request may be repeated.
 */
public final class PieceCommands {
    /** How long the pieces wait for the next request. */
    private static final long LIFETIME_MS = 120_000;

    // The positions of arguments. The footer and all further ones follow the length.
    private static final int STAGING = 2;
    private static final int PARTIAL = 3;
    private static final int INDEX_OF_STAGE = 3;
    private static final int FIRST_PIECE_OF_STAGE = 4;
    private static final int LENGTH_OF_BUILD = 4;
    private static final int KEY_OF_RESTORE = 4;
    private static final int LENGTH_OF_RESTORE = 5;

    private static final byte[] RPUSH = Ascii.bytes("RPUSH");
    private static final byte[] PEXPIREAT = Ascii.bytes("PEXPIREAT");
    private static final String LOST = "ERR Earlier pieces of the value are lost, by expiry, eviction or a failover";

    private PieceCommands() {}

    /** Subcommands of RONDO. Only the first is refused on a full node, because the pieces hold the memory. */
    public static List<CommandSpec> subcommands() {
        return List.of(
                restoring("stage", -5, STAGING).flags(Flag.DENYOOM).runs(PieceCommands::stage),
                restoring("build", 7, PARTIAL).runs(PieceCommands::build),
                restoring("restore", 9, PARTIAL)
                        .keys(KEY_OF_RESTORE, KEY_OF_RESTORE, 1, "OW", "update")
                        .runs(PieceCommands::restore));
    }

    private static CommandSpec restoring(String name, int arity, int lastKey) {
        return CommandSpec.subcommand("rondo", name, arity)
                .flags(Flag.WRITE, Flag.NOSCRIPT)
                .acl(Category.KEYSPACE, Category.DANGEROUS)
                .keys(STAGING, lastKey, 1, "RW", "access", "update");
    }

    /** RONDO STAGE staging index piece [piece ...]. The index 0 begins anew. */
    private static void stage(Call call) {
        byte[] staging = call.argument(STAGING);
        long index = call.longArgument(INDEX_OF_STAGE);
        List<byte[]> pieces = Arrays.asList(call.arguments()).subList(FIRST_PIECE_OF_STAGE, call.count());
        if (index < 0 || pieces.stream().anyMatch(piece -> piece.length != DumpPayload.PIECE_BYTES)) {
            throw CommandException.syntax();
        }
        Entry present = index == 0 ? null : call.keys().write(staging, ListValue.class);
        long count =
                present == null ? 0 : Entries.valueOf(present, ListValue.class).size();
        if (index > count) {
            throw new CommandException(LOST);
        }
        if (index == count) {
            long expireAtMs = call.agreedNowMs() + LIFETIME_MS;
            call.effects().requireRoom(staging, 2, 0);
            call.memory().requireRoomToCopy((long) pieces.size() * DumpPayload.PIECE_BYTES);
            if (index == 0) {
                discard(call, staging);
            }
            keep(call, append(call, staging, pieces), expireAtMs);
        }
        call.reply().ok();
    }

    private static Entry append(Call call, byte[] staging, List<byte[]> pieces) {
        Entry entry = call.keys().writeOrAdd(staging, ListValue.class, ListValue::new);
        ListValue list = Entries.valueOf(entry, ListValue.class);
        list.prepareFor((long) pieces.size() * DumpPayload.PIECE_BYTES, pieces.size(), call.limits());
        pieces.forEach(piece -> list.addLast(piece, call.limits()));
        call.effects()
                .propagate(Stream.concat(Stream.of(RPUSH, staging), pieces.stream())
                        .toArray(byte[][]::new));
        return entry;
    }

    private static void keep(Call call, Entry entry, long expireAtMs) {
        call.keys().changed(entry);
        call.keys().expireAt(entry, expireAtMs);
        call.effects().propagate(PEXPIREAT, entry.name(), Ascii.decimal(expireAtMs));
    }

    private static void discard(Call call, byte[] key) {
        if (call.keys().remove(call.keys().slotOf(key), key)) {
            call.effects().propagate(KeyExpiry.DEL, key);
        }
    }

    /**
     * RONDO BUILD staging partial length footer offset. Moves the members before the offset into the partial key.
     * Millions at once would hold up the node for many seconds. For other encodings, only keeps the pieces alive.
     */
    private static void build(Call call) {
        long offset = call.longArgument(LENGTH_OF_BUILD + 2);
        if (offset < 1 || Arrays.equals(call.argument(STAGING), call.argument(PARTIAL))) {
            throw CommandException.syntax();
        }
        long expireAtMs = call.agreedNowMs() + LIFETIME_MS;
        Entry staged = existing(call, STAGING);
        List<Entry> changed = decode(call, staged, LENGTH_OF_BUILD, payload -> {
            if (payload.members() == null) {
                return List.of(staged);
            }
            Entry partial = readMembers(call, staged, payload, offset);
            payload.saveProgress();
            call.effects().propagate(call.arguments());
            return List.of(staged, partial);
        });
        changed.forEach(entry -> keep(call, entry, expireAtMs));
        call.reply().ok();
    }

    /** Returns the entry of the partial key. A hash gets a field that keeps it from ending with its expiring ones. */
    private static Entry readMembers(Call call, Entry staged, StagedPayload payload, long offset)
            throws RdbFormatException {
        MemberDecoder<?> members = requireNonNull(payload.members());
        byte[] name = call.argument(PARTIAL);
        boolean isFirst = !payload.hasBegun();
        if (isFirst) {
            call.keys().remove(call.keys().slotOf(name), name);
        }
        Entry partial = isFirst ? begin(call, name, members) : existing(call, PARTIAL);
        Value value = Entries.valueOf(partial, members.type());
        if (isFirst && value instanceof HashValue hash) {
            hash.put(name, name, call.limits());
        }
        ListValue pieces = Entries.valueOf(staged, ListValue.class);
        long bytesBefore = pieces.footprintBytes() + value.footprintBytes();
        payload.readMembers(value, offset);
        if (value.isEmpty()) {
            throw new RdbFormatException("a step without members");
        }
        requireGrowth(call, pieces.footprintBytes() + value.footprintBytes() - bytesBefore);
        return partial;
    }

    /** The gates have admitted only the memory of the pieces, and compressed ones can stand for much more. */
    private static void requireGrowth(Call call, long bytes) {
        if (bytes > 0 && !call.mustObey() && !call.databases().memory().policy().mayExpandPieces()) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
        call.memory().requireRoom(Math.max(0, bytes));
    }

    private static <V extends Value> Entry begin(Call call, byte[] name, MemberDecoder<V> members) {
        return call.keys().writeOrAdd(name, members.type(), members.empty());
    }

    /**
     * RONDO RESTORE staging partial key length footer unix-time-ms REPLACE|NX. The footer stays in the staging key as a
     * receipt, for a sender that has lost the reply.
     */
    private static void restore(Call call) {
        byte[] key = call.argument(KEY_OF_RESTORE);
        byte[] footer = call.argument(LENGTH_OF_RESTORE + 1);
        long expireAtMs = call.longArgument(LENGTH_OF_RESTORE + 2);
        byte[] mode = call.argument(LENGTH_OF_RESTORE + 3);
        boolean replaces = Arguments.is(mode, "replace");
        boolean hasThreeKeys = Arrays.stream(call.arguments(), STAGING, KEY_OF_RESTORE + 1)
                        .map(Ascii::string)
                        .distinct()
                        .count()
                == 3;
        if (expireAtMs < 0 || !hasThreeKeys || !(replaces || Arguments.is(mode, "nx"))) {
            throw CommandException.syntax();
        }
        Entry staged = existing(call, STAGING);
        if (!isReceipt(staged, footer)) {
            Slot home = call.keys().slotOf(key);
            DataType<?> former = call.keys().typeOf(home, key);
            if (former != null && !replaces) {
                throw new CommandException("BUSYKEY Target key name already exists.");
            }
            Object value = decode(call, staged, LENGTH_OF_RESTORE, payload -> readRest(call, staged, payload));
            call.keys().set(call.argument(STAGING), staged, footer, true);
            call.keys().remove(home, key);
            if (!(value instanceof Value collection && collection.isEmpty())) { // all fields may have expired
                Entry entry = call.keys().put(home, key, value, expireAtMs == 0 ? Entry.NO_EXPIRY : expireAtMs);
                call.events().publish(EventClass.GENERIC, "restore", key);
                call.events().overwritten(home, entry, former);
            }
        }
        call.reply().ok();
    }

    private static Object readRest(Call call, Entry staged, StagedPayload payload) throws RdbFormatException {
        Object value;
        if (payload.members() == null) {
            long stagedBytes = Footprint.of(staged);
            value = payload.readValue();
            requireGrowth(call, Footprint.of(staged.name(), value) - stagedBytes);
            DumpCommands.requireRightTo(call, value);
            payload.finish();
        } else {
            Entry partial = readMembers(call, staged, payload, Long.MAX_VALUE);
            payload.finish();
            value = partial.value();
            call.keys().remove(partial); // a new lookup would expire fields, and a replay would still have them
            if (value instanceof HashValue hash) {
                hash.remove(call.argument(PARTIAL)); // the field from readMembers
            }
        }
        if (value instanceof Value collection) {
            collection.fit(call.limits());
        }
        return value;
    }

    private static Entry existing(Call call, int keyAt) {
        Entry entry = call.keys().write(call.argument(keyAt));
        if (entry == null) {
            throw new CommandException(LOST);
        }
        return entry;
    }

    private static boolean isReceipt(Entry staged, byte[] footer) {
        return staged.type() == StringType.STRING
                && staged.string().length() == footer.length
                && Arrays.equals(staged.string().toByteArray(), footer);
    }

    private interface Decoding<T> {
        T run(StagedPayload payload) throws RdbFormatException;
    }

    /** Decoding uses the pieces up. So a failure deletes both keys, and has that as its only effect. */
    private static <T> T decode(Call call, Entry staged, int lengthAt, Decoding<T> decoding) {
        ListValue pieces = Entries.valueOf(staged, ListValue.class);
        long length = call.longArgument(lengthAt);
        call.effects().requireRoom(call.argument(STAGING), 2, call.argument(PARTIAL).length); // deletions or deadlines
        boolean isDone = false;
        try {
            T result = decoding.run(new StagedPayload(call, pieces, length, call.argument(lengthAt + 1)));
            isDone = true;
            return result;
        } catch (RdbFormatException e) {
            throw new CommandException("ERR Bad data format");
        } finally {
            if (!isDone) {
                discard(call, call.argument(STAGING));
                discard(call, call.argument(PARTIAL));
            }
        }
    }
}
