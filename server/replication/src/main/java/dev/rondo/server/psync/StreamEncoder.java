package dev.rondo.server.psync;

import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes effects as the replication stream of a Redis. Not thread-safe. */
final class StreamEncoder {
    private static final int UNKNOWN = -1;
    private static final int PAYLOAD = 3;
    private static final byte[] SELECT = Ascii.bytes("SELECT");
    private static final byte[][] MULTI = {Ascii.bytes("MULTI")};
    private static final byte[][] EXEC = {Ascii.bytes("EXEC")};

    private final DataTypes types;
    private final Supplier<CommandTable> commands;
    private final ReplyWriter out = new ReplyWriter();
    private int selected = UNKNOWN;

    StreamEncoder(DataTypes types, Supplier<CommandTable> commands) {
        this.types = types;
        this.commands = commands;
    }

    /** Called for a new replica, which does not know the selected database. */
    void selectAgain() {
        selected = UNKNOWN;
    }

    /** Encodes a command that needs no database. */
    byte[] encode(byte[]... command) {
        out.reset();
        out.bulks(command);
        return out.toByteArray();
    }

    /**
     * Encodes the effects as a transaction. Redis drops a whole transaction that has an unknown command, and the
     * replica may be a Redis 7.0, or lack a module. So newer commands interrupt the transaction.
     */
    byte[] encode(Effects effects) throws RdbFormatException {
        out.reset();
        boolean isInTransaction = false;
        for (int i = 0; i < effects.size(); i++) {
            byte[][] command = effects.command(i);
            if (isInTransaction != (effects.size() > 1 && !isNewer(command))) {
                out.bulks(isInTransaction ? EXEC : MULTI);
                isInTransaction = !isInTransaction;
            }
            if (effects.database(i) != selected) {
                selected = effects.database(i);
                out.bulks(new byte[][] {SELECT, Ascii.decimal(selected)});
            }
            out.bulks(inOldestFormat(command));
        }
        if (isInTransaction) {
            out.bulks(EXEC);
        }
        return out.toByteArray();
    }

    private boolean isNewer(byte[][] command) {
        return !ReplicaDialects.canRun(Dialect.REDIS_7_2, command, commands.get());
    }

    /** The name of the first effect that a server can't run as it is encoded here; null if there is none. */
    @Nullable String firstUnknown(Effects effects, Dialect dialect) throws RdbFormatException {
        for (int i = 0; i < effects.size(); i++) {
            SourceCommand effect = new SourceCommand(effects.database(i), effects.command(i));
            if (!ReplicaDialects.canRun(dialect, effect.arguments(), commands.get())
                    || restoresCollection(effect.arguments()) && !canLoad(dialect, effect.argument(PAYLOAD))) {
                return effect.name();
            }
        }
        return null;
    }

    private boolean canLoad(Dialect dialect, byte[] payload) throws RdbFormatException {
        Object value = DumpPayload.parse(payload, types);
        return dialect.unloadableKind(value) == null
                && Arrays.equals(DumpPayload.uncompressed(value), DumpPayload.uncompressed(value, dialect));
    }

    private static boolean restoresCollection(byte[][] command) {
        return Ascii.equalsIgnoreCase(command[0], "restore") && command[PAYLOAD][0] != RdbReader.TYPE_STRING;
    }

    /** A client may have restored the payload of another server than the replica. */
    private byte[][] inOldestFormat(byte[][] command) throws RdbFormatException {
        if (!Ascii.equalsIgnoreCase(command[0], "restore")
                || DumpPayload.versionOf(command[PAYLOAD]) <= RdbWriter.VERSION && !restoresCollection(command)) {
            return command;
        }
        byte[][] copy = command.clone();
        copy[PAYLOAD] = DumpPayload.uncompressed(DumpPayload.parse(command[PAYLOAD], types));
        return copy;
    }
}
