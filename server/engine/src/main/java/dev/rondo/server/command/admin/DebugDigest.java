package dev.rondo.server.command.admin;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A fingerprint of values, computed like DEBUG DIGEST in Redis, so that two servers can be compared. It has 20 bytes.
 * Data is either mixed in, so that its order matters, or added, so that its order does not matter. Confined to one
 * thread.
 */
final class DebugDigest implements ValueDigest {
    private static final int BYTES = 20;
    private static final byte[] EXPIRES = Ascii.bytes("!!expire!!");

    private final MessageDigest sha1;
    private final byte[] sum = new byte[BYTES];

    DebugDigest() {
        try {
            sha1 = MessageDigest.getInstance("SHA-1");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JVM has it
        }
    }

    /** The fingerprint of an entry's value and of whether it has an expiry. */
    static DebugDigest ofValue(Entry entry) {
        DebugDigest digest = new DebugDigest();
        digest.value(entry);
        return digest;
    }

    /** The fingerprint of a key and its value. */
    static DebugDigest ofEntry(Entry entry) {
        DebugDigest digest = new DebugDigest();
        digest.mix(entry.name());
        digest.value(entry);
        return digest;
    }

    private void value(Entry entry) {
        Object value = entry.value();
        mix(bigEndian(entry.type().objectType()));
        DataType.of(value).digest(value, this);
        if (entry.hasExpiry()) {
            add(EXPIRES);
        }
    }

    @Override
    public boolean includesMetadata() {
        return false;
    }

    @Override
    public void bytes(byte[] array, int offset, int length) {
        mix(length == array.length ? array : Arrays.copyOfRange(array, offset, offset + length));
    }

    @Override
    public void string(StringBytes string) {
        string.forEachRun(sha1::update);
        mix(new byte[0]); // completes the hash of the runs
    }

    @Override
    public void unordered(byte[] member) {
        add(member);
    }

    @Override
    public void unordered(byte[] name, double value) {
        unordered(name, ScoreText.bytes(value));
    }

    @Override
    public void unordered(byte[] first, byte[] second) {
        DebugDigest pair = new DebugDigest();
        pair.mix(first);
        pair.mix(second);
        add(pair.sum);
    }

    /** Starts a database: its entries are added next. */
    void database(int number) {
        mix(bigEndian(number));
    }

    private static byte[] bigEndian(int number) {
        return new byte[] {(byte) (number >>> 24), (byte) (number >>> 16), (byte) (number >>> 8), (byte) number};
    }

    /** Adds data. The order of additions does not matter. */
    private void add(byte[] bytes) {
        byte[] hash = sha1.digest(bytes);
        for (int i = 0; i < BYTES; i++) {
            sum[i] ^= hash[i];
        }
    }

    /** Adds another fingerprint. The order of additions does not matter. */
    void add(DebugDigest other) {
        add(other.sum);
    }

    private void mix(byte[] bytes) {
        add(bytes);
        System.arraycopy(sha1.digest(sum), 0, sum, 0, BYTES);
    }

    String hex() {
        return HexFormat.of().formatHex(sum);
    }
}
