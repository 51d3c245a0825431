package dev.rondo.server.keyspace;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The bytes under which a slot keeps a key. A slot of a sharded cluster has the keys of all databases in one table. So
 * code that copies, compares, counts or evicts the keys of a slot can't leave out a database. Pure functions.
 *
 * <ul>
 *   <li>The <i>name</i> is what clients, effects and files call the key.
 *   <li>In database 0, the stored key is the name. Without shards, each database has slots of its own, and stores its
 *       keys like database 0.
 *   <li>In other databases, a prefix of 8 bytes comes first: a mark that occurs in no text, and the database.
 *   <li>A name that begins with the mark gets a prefix in database 0 too. So no client can forge a prefix.
 * </ul>
 */
public final class StoredKey {
    /** The number of databases that a prefix can name. */
    public static final int MAX_DATABASES = 1024;

    private static final int PREFIX_BYTES = Long.BYTES;
    private static final long MARK = 0xf9c1_8eb5_d3a7_9800L;
    private static final long DATABASE_BITS = MAX_DATABASES - 1;
    private static final long WILDCARD_BIT = MAX_DATABASES;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private StoredKey() {}

    /** The stored key for a name. It may be the same array. */
    public static byte[] of(int database, byte[] name) {
        assert database >= 0 && database < MAX_DATABASES;
        return database == 0 && !hasPrefix(name, 0, name.length) ? name : withPrefix(MARK | database, name);
    }

    /** A key that no entry has. It stands for all keys of a database, so its deletion is a FLUSHDB. */
    public static byte[] wildcard(int database) {
        return withPrefix(MARK | WILDCARD_BIT | database, new byte[0]);
    }

    private static byte[] withPrefix(long prefix, byte[] name) {
        byte[] key = new byte[PREFIX_BYTES + name.length];
        LONGS.set(key, 0, prefix);
        System.arraycopy(name, 0, key, PREFIX_BYTES, name.length);
        return key;
    }

    public static boolean isWildcard(byte[] key) {
        return key.length == PREFIX_BYTES && ((long) LONGS.get(key, 0) & ~DATABASE_BITS) == (MARK | WILDCARD_BIT);
    }

    public static int databaseOf(byte[] key) {
        return databaseOf(key, 0, key.length);
    }

    /** The name in a stored key. It may be the same array. */
    public static byte[] nameOf(byte[] key) {
        return hasPrefix(key, 0, key.length) ? Arrays.copyOfRange(key, PREFIX_BYTES, key.length) : key;
    }

    /** The slot depends only on the name. */
    public static int slotOf(byte[] key) {
        return KeySlot.of(nameOf(key));
    }

    static int databaseOf(byte[] array, int from, int to) {
        return hasPrefix(array, from, to) ? (int) ((long) LONGS.get(array, from) & DATABASE_BITS) : 0;
    }

    static int nameStart(byte[] array, int from, int to) {
        return hasPrefix(array, from, to) ? from + PREFIX_BYTES : from;
    }

    private static boolean hasPrefix(byte[] array, int from, int to) {
        return to - from >= PREFIX_BYTES && ((long) LONGS.get(array, from) & ~(WILDCARD_BIT | DATABASE_BITS)) == MARK;
    }
}
