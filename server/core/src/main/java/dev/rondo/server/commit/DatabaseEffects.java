package dev.rondo.server.commit;

import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;

/**
 * In a sharded cluster, an effect names its database itself. So streams, the Raft log and transactions carry it like
 * any other effect. Pure functions.
 *
 * <ul>
 *   <li>{@code SET k v} runs in database 0.
 *   <li>{@code INDB 3 SET k v} runs in database 3. No client can send it.
 *   <li>{@code INDB 3 FLUSHDB} removes the slot's keys of database 3. This form also exists for database 0.
 *   <li>{@code FLUSHDB} alone empties the whole slot.
 * </ul>
 */
public final class DatabaseEffects {
    private static final byte[] INDB = Ascii.bytes("INDB");
    private static final byte[] FLUSHDB = Ascii.bytes("FLUSHDB");
    private static final int HEADER_WORDS = 2;

    private DatabaseEffects() {}

    /** The effect that runs a command on keys of a database. */
    public static byte[][] of(int database, byte[]... command) {
        return database == 0 ? command : withHeader(database, command);
    }

    /** The effect that removes the slot's keys of one database. */
    public static byte[][] flush(int database) {
        return withHeader(database, FLUSHDB);
    }

    /** The effect that removes the slot's keys of all databases. */
    public static byte[][] flushAll() {
        return new byte[][] {FLUSHDB};
    }

    private static byte[][] withHeader(int database, byte[]... command) {
        byte[][] effect = new byte[HEADER_WORDS + command.length][];
        effect[0] = INDB;
        effect[1] = Ascii.decimal(database);
        System.arraycopy(command, 0, effect, HEADER_WORDS, command.length);
        return effect;
    }

    /** Whether {@link #flush} has made the effect. */
    public static boolean isFlush(byte[][] effect) {
        return hasHeader(effect) && Arrays.equals(effect[HEADER_WORDS], FLUSHDB);
    }

    public static int databaseOf(byte[][] effect) {
        long database = hasHeader(effect) ? Ascii.toLong(effect[1]) : 0;
        if (database < 0 || database >= StoredKey.MAX_DATABASES) {
            throw new IllegalArgumentException("an effect in database " + database);
        }
        return (int) database;
    }

    /** The command without its database. */
    public static byte[][] commandOf(byte[][] effect) {
        return hasHeader(effect) ? Arrays.copyOfRange(effect, HEADER_WORDS, effect.length) : effect;
    }

    /** The name of the command, for messages. */
    public static String nameOf(byte[][] effect) {
        return Ascii.string(commandOf(effect)[0]);
    }

    private static boolean hasHeader(byte[][] effect) {
        return effect.length > HEADER_WORDS && Arrays.equals(effect[0], INDB);
    }
}
