package dev.rondo.membership.bus;

import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts or decrypts the frames of one direction of one connection with AES in Galois/Counter Mode, which also
 * detects changes. Both ends count the frames, and the count is the nonce. It never repeats, because each key belongs
 * to one direction of one connection. So a frame is valid only in its place: frames cannot be repeated, delayed or left
 * out.
 *
 * <p>In a cluster without a secret there is no key, and frames are sent as they are. Not thread-safe.
 */
final class FrameSeal {

    /** Number of bytes by which a sealed frame is longer than its content. */
    static final int TAG_BYTES = 16;

    private static final int NONCE_BYTES = 12;

    private final @Nullable SecretKey key;
    private final @Nullable Cipher cipher;
    private final byte[] nonce = new byte[NONCE_BYTES];
    private final ByteBuffer nonceNumber =
            ByteBuffer.wrap(nonce, NONCE_BYTES - Long.BYTES, Long.BYTES).slice();
    private long number;
    private byte[] sealed = new byte[0];

    /** Starts with a new key; null for no encryption. */
    FrameSeal(@Nullable SecretKey key) {
        this.key = key;
        try {
            cipher = key == null ? null : Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }

    /** Whether there is a key. Otherwise {@link #open} needs no room. */
    boolean isEncrypting() {
        return cipher != null;
    }

    /**
     * Seals the next frame, which the caller must send. The result is valid until the next call, and while
     * {@code content} is.
     */
    ByteBuffer seal(byte[] content, int offset, int length) {
        if (cipher == null) {
            return ByteBuffer.wrap(content, offset, length);
        }
        int size = length + TAG_BYTES;
        if (sealed.length < size) {
            sealed = new byte[Math.max(size, 2 * sealed.length)];
        }
        try {
            prepare(cipher, Cipher.ENCRYPT_MODE);
            cipher.doFinal(content, offset, length, sealed, 0);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a frame cannot be sealed", e);
        }
        return ByteBuffer.wrap(sealed, 0, size);
    }

    /**
     * Opens the next frame.
     *
     * @param room a buffer for the content; at least {@code length} bytes
     * @return the content, valid while {@code frame} and {@code room} are
     * @throws IOException if this is not the next frame that was sealed with this key
     */
    ByteBuffer open(byte[] frame, int offset, int length, byte[] room) throws IOException {
        if (cipher == null) {
            return ByteBuffer.wrap(frame, offset, length);
        }
        try {
            prepare(cipher, Cipher.DECRYPT_MODE);
            return ByteBuffer.wrap(room, 0, cipher.doFinal(frame, offset, length, room, 0));
        } catch (GeneralSecurityException e) {
            throw (IOException)
                    new ProtocolException("a frame that was not sealed for this place of this connection").initCause(e);
        }
    }

    private void prepare(Cipher used, int mode) throws GeneralSecurityException {
        number++;
        nonceNumber.putLong(0, number);
        used.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    }
}
