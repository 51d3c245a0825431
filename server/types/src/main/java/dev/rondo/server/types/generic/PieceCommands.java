package dev.rondo.server.types.generic;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.StringType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.list.ListValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * RESTORE for a value that is too large for one request. Its payload is collected in a list, the staging key, and the
 * last request turns that list into the value. The list is ordinary data with an expiry. So it counts as memory, goes
 * through failovers and restarts, and does not outlive its sender for long. Each request may be repeated.
 */
public final class PieceCommands {
    /** How long the pieces wait for the next request. */
    private static final long LIFETIME_MS = 120_000;

    /** Decoders announce up to this multiple of the memory that they take. */
    private static final int OVERESTIMATE = 2;

    private static final int FIRST_PIECE = 4;
    private static final byte[] RPUSH = Ascii.bytes("RPUSH");
    private static final byte[] PEXPIREAT = Ascii.bytes("PEXPIREAT");
    private static final String LOST = "ERR Earlier pieces of the value are lost, by expiry, eviction or a failover";

    private PieceCommands() {}

    /** Subcommands of RONDO. The second one is allowed on a full node, because its pieces already have the memory. */
    public static List<CommandSpec> subcommands() {
        return List.of(
                restoring("stage", -5).flags(Flag.DENYOOM).runs(PieceCommands::stage),
                restoring("restore", 8).keys(3, 3, 1, "OW", "update").runs(PieceCommands::restore));
    }

    private static CommandSpec restoring(String name, int arity) {
        return CommandSpec.subcommand("rondo", name, arity)
                .flags(Flag.WRITE, Flag.NOSCRIPT)
                .acl(Category.KEYSPACE, Category.DANGEROUS)
                .keys(2, 2, 1, "RW", "access", "update");
    }

    /** RONDO STAGE staging index piece [piece ...]. The index 0 begins anew. */
    private static void stage(Call call) {
        byte[] staging = call.argument(2);
        long index = call.longArgument(3);
        List<byte[]> pieces = Arrays.asList(call.arguments()).subList(FIRST_PIECE, call.count());
        if (index < 0 || pieces.stream().anyMatch(piece -> piece.length != DumpPayload.PIECE_BYTES)) {
            throw CommandException.syntax();
        }
        Entry present = index == 0 ? null : call.write(staging, ListValue.class);
        long count =
                present == null ? 0 : Call.valueOf(present, ListValue.class).size();
        if (index > count) {
            throw new CommandException(LOST);
        }
        if (index == count) {
            call.requireRoomToCopy((long) pieces.size() * DumpPayload.PIECE_BYTES);
            if (index == 0) {
                discard(call, staging);
            }
            append(call, staging, pieces);
        }
        call.reply().ok();
    }

    private static void append(Call call, byte[] staging, List<byte[]> pieces) {
        Entry entry = call.writeOrAdd(staging, ListValue.class, ListValue::new);
        ListValue list = Call.valueOf(entry, ListValue.class);
        list.prepareFor((long) pieces.size() * DumpPayload.PIECE_BYTES, pieces.size(), call.limits());
        pieces.forEach(piece -> list.addLast(piece, call.limits()));
        call.changed(entry);
        long expireAtMs = call.agreedNowMs() + LIFETIME_MS;
        call.expireAt(entry, expireAtMs);
        call.propagate(Stream.concat(Stream.of(RPUSH, staging), pieces.stream()).toArray(byte[][]::new));
        call.propagate(PEXPIREAT, staging, Ascii.decimal(expireAtMs));
    }

    private static void discard(Call call, byte[] key) {
        if (call.remove(call.slotOf(key), key)) {
            call.propagate(KeyExpiry.DEL, key);
        }
    }

    /**
     * RONDO RESTORE staging key unix-time-ms length footer REPLACE|NX. The footer stays in the staging key as a receipt,
     * for a sender that has lost the reply.
     */
    private static void restore(Call call) {
        byte[] staging = call.argument(2);
        byte[] key = call.argument(3);
        long expireAtMs = call.longArgument(4);
        long length = call.longArgument(5);
        byte[] footer = call.argument(6);
        boolean replaces = Arguments.is(call.argument(7), "replace");
        if (expireAtMs < 0
                || length < 1
                || Arrays.equals(staging, key)
                || !(replaces || Arguments.is(call.argument(7), "nx"))) {
            throw CommandException.syntax();
        }
        Entry staged = call.write(staging);
        if (staged == null) {
            throw new CommandException(LOST);
        }
        if (!isReceipt(staged, footer)) {
            Slot home = call.slotOf(key);
            DataType<?> former = call.typeOf(home, key);
            if (former != null && !replaces) {
                throw new CommandException("BUSYKEY Target key name already exists.");
            }
            Object value = consume(call, staged, length, footer);
            call.set(staging, staged, footer, true);
            call.remove(home, key);
            Entry entry = call.put(home, key, value, expireAtMs == 0 ? Entry.NO_EXPIRY : expireAtMs);
            call.event(EventClass.GENERIC, "restore", key);
            call.overwritten(home, entry, former);
        }
        call.reply().ok();
    }

    private static boolean isReceipt(Entry staged, byte[] footer) {
        return staged.type() == StringType.STRING
                && staged.string().length() == footer.length
                && Arrays.equals(staged.string().toByteArray(), footer);
    }

    /** Decodes the value, and empties the list meanwhile. Deletes the staging key if that fails. */
    private static Object consume(Call call, Entry staged, long length, byte[] footer) {
        ListValue list = Call.valueOf(staged, ListValue.class);
        if (length > list.size() * DumpPayload.PIECE_BYTES) {
            throw new CommandException(LOST);
        }
        boolean isDecoded = false;
        try {
            Object value = new Payload(call, list, length).decode(footer);
            isDecoded = true;
            return value;
        } catch (RdbFormatException e) {
            throw new CommandException("ERR Bad data format");
        } finally {
            if (!isDecoded) {
                discard(call, staged.name());
            }
        }
    }

    /** Drops each piece when it is read, so that the value is never in memory twice. */
    private static final class Payload implements RdbReader.Source {
        private final Call call;
        private final ListValue pieces;
        private final long stagedBytes;
        private ByteBuffer piece = ByteBuffer.allocate(0);
        private long remaining;
        private long checksum;
        private long creditBytes;

        Payload(Call call, ListValue pieces, long length) {
            this.call = call;
            this.pieces = pieces;
            this.remaining = length;
            this.stagedBytes = pieces.footprintBytes();
            this.creditBytes = OVERESTIMATE * stagedBytes;
        }

        Object decode(byte[] footer) throws RdbFormatException {
            long padding = pieces.size() - 1 - (remaining - 1) / DumpPayload.PIECE_BYTES;
            pieces.removeLast(padding, call.limits());
            Object value = DumpPayload.parse(this, footer, call.keyspace().types(), this::expand);
            if (!Arrays.equals(footer, DumpPayload.footer(DumpPayload.versionOf(footer), checksum))) {
                throw new CommandException("ERR DUMP payload version or checksum are wrong");
            }
            if (value instanceof Value collection) {
                collection.fit(call.limits());
            }
            call.requireRoom(Math.max(0, Footprint.of(new byte[0], value) - stagedBytes));
            return value;
        }

        private void expand(long bytes) {
            long covered = Math.min(bytes, creditBytes);
            creditBytes -= covered;
            call.requireWorkingRoom(bytes - covered);
        }

        @Override
        public long remaining() {
            return remaining;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            if (!piece.hasRemaining()) {
                piece = ByteBuffer.wrap(pieces.get(0));
                pieces.removeFirst(1, call.limits());
                if (piece.remaining() != DumpPayload.PIECE_BYTES) {
                    throw new IOException("a piece of another size");
                }
            }
            int count = (int) Math.min(remaining, Math.min(length, piece.remaining()));
            piece.get(into, from, count);
            checksum = Crc64.update(checksum, into, from, from + count);
            remaining -= count;
            return count;
        }
    }
}
