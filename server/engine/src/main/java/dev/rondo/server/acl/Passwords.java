package dev.rondo.server.acl;

import dev.rondo.server.jvm.Sha256;
import dev.rondo.server.resp.Ascii;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/** Passwords are stored only as SHA-256 in lower-case hexadecimal digits, and are compared in constant time. */
public final class Passwords {
    private static final int HASH_DIGITS = 64;

    private Passwords() {}

    public static String hash(byte[] password) {
        return HexFormat.of().formatHex(Sha256.of(password));
    }

    /** Whether the text has the form of a hash. */
    static boolean isHash(String text) {
        return text.length() == HASH_DIGITS && text.chars().allMatch(c -> c >= '0' && c <= '9' || c >= 'a' && c <= 'f');
    }

    static boolean matches(byte[] password, List<String> hashes) {
        byte[] hash = Ascii.bytes(hash(password));
        for (String each : hashes) {
            if (MessageDigest.isEqual(hash, Ascii.bytes(each))) {
                return true;
            }
        }
        return false;
    }
}
