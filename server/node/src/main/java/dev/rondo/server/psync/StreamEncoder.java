package dev.rondo.server.psync;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;

/** Encodes effects as the replication stream of a Redis. Not thread-safe. */
final class StreamEncoder {
    private static final int UNKNOWN = -1;
    private static final int PAYLOAD = 3;
    private static final byte[] SELECT = Ascii.bytes("SELECT");
    private static final byte[][] MULTI = {Ascii.bytes("MULTI")};
    private static final byte[][] EXEC = {Ascii.bytes("EXEC")};
    private static final List<String> NEWER_COMMANDS =
            List.of("hpexpireat", "hpersist", "xnack", "xcfgset", "xidmprecord");

    private final DataTypes types;
    private final ReplyWriter out = new ReplyWriter();
    private int selected = UNKNOWN;

    StreamEncoder(DataTypes types) {
        this.types = types;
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
     * replica may be a Redis 7.0. So newer commands interrupt the transaction.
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

    private static boolean isNewer(byte[][] command) {
        return NEWER_COMMANDS.stream().anyMatch(name -> Ascii.equalsIgnoreCase(command[0], name));
    }

    /** A client may have restored the payload of a newer Redis than the replica. */
    private byte[][] inOldestFormat(byte[][] command) throws RdbFormatException {
        if (!Ascii.equalsIgnoreCase(command[0], "restore")
                || DumpPayload.versionOf(command[PAYLOAD]) <= RdbWriter.VERSION) {
            return command;
        }
        byte[][] copy = command.clone();
        copy[PAYLOAD] = DumpPayload.uncompressed(DumpPayload.parse(command[PAYLOAD], types));
        return copy;
    }
}
