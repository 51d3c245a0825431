package dev.rondo.server.net.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Reads keys and certificates in PEM format, as OpenSSL writes them. The JVM reads private keys only in PKCS #8 format.
 * So this class converts the older formats PKCS #1 (RSA) and SEC 1 (elliptic curves) to PKCS #8. Pure functions.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc7468">RFC 7468</a>
 */
final class Pem {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int CURVE = 0xa0;
    /** The version of a key in the form of PKCS #8. */
    private static final byte[] VERSION = HexFormat.of().parseHex("020100");
    /** The identifier of RSA, with its empty parameters. */
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
    /** The identifier of elliptic curves. The curve follows. */
    private static final byte[] ELLIPTIC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pem() {}

    /** The certificates of a text, in their order. */
    static List<X509Certificate> certificates(String text) throws TlsException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (MatchResult block : BLOCK.matcher(text).results().toList()) {
                if (block.group(1).endsWith("CERTIFICATE")) {
                    certificates.add(
                            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(bytes(block))));
                }
            }
        } catch (CertificateException e) {
            throw new TlsException("it has a damaged certificate", e);
        }
        return certificates;
    }

    /**
     * The first private key of a text.
     *
     * @param password for an encrypted key
     * @param algorithm the kind of key that is expected
     */
    static PrivateKey privateKey(String text, String password, String algorithm) throws TlsException {
        MatchResult block = BLOCK.matcher(text)
                .results()
                .filter(each -> each.group(1).endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> new TlsException("it has no private key in the PEM form"));
        if (block.group(2).contains("Proc-Type:")) {
            throw new TlsException("the key is encrypted in an old form; convert it with openssl pkcs8 -topk8");
        }
        byte[] bytes = bytes(block);
        try {
            PKCS8EncodedKeySpec key =
                    switch (block.group(1)) {
                        case "PRIVATE KEY" -> new PKCS8EncodedKeySpec(bytes);
                        case "ENCRYPTED PRIVATE KEY" -> decrypted(bytes, password);
                        case "RSA PRIVATE KEY" -> inPkcs8(RSA, bytes);
                        case "EC PRIVATE KEY" -> inPkcs8(concat(ELLIPTIC, curve(bytes)), bytes);
                        default -> throw new TlsException("it has a key of an unknown kind: " + block.group(1));
                    };
            return KeyFactory.getInstance(algorithm).generatePrivate(key);
        } catch (GeneralSecurityException | BufferUnderflowException e) {
            throw new TlsException("it has no usable private key of the kind " + algorithm, e);
        }
    }

    private static byte[] bytes(MatchResult block) throws TlsException {
        try {
            return Base64.getMimeDecoder().decode(block.group(2));
        } catch (IllegalArgumentException e) {
            throw new TlsException("its " + block.group(1) + " is damaged", e);
        }
    }

    private static PKCS8EncodedKeySpec decrypted(byte[] bytes, String password) throws TlsException {
        if (password.isEmpty()) {
            throw new TlsException("the key is encrypted; set tls-key-file-pass");
        }
        try {
            EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(bytes);
            // Only the parameters name the algorithm of the newer scheme, PBES2.
            String scheme = info.getAlgName().startsWith("PBEWith")
                    ? info.getAlgName()
                    : info.getAlgParameters().toString();
            Cipher cipher = Cipher.getInstance(scheme);
            PBEKeySpec secret = new PBEKeySpec(password.toCharArray());
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(scheme).generateSecret(secret),
                    info.getAlgParameters());
            return info.getKeySpec(cipher);
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException("the key can't be decrypted with tls-key-file-pass", e);
        }
    }

    // ---- DER ----

    private static PKCS8EncodedKeySpec inPkcs8(byte[] algorithm, byte[] key) {
        return new PKCS8EncodedKeySpec(
                element(SEQUENCE, concat(VERSION, element(SEQUENCE, algorithm), element(OCTET_STRING, key))));
    }

    /** The identifier of the curve in a key in the form of SEC 1. */
    private static byte[] curve(byte[] key) throws TlsException {
        ByteBuffer parts = content(ByteBuffer.wrap(key), SEQUENCE);
        content(parts, INTEGER);
        content(parts, OCTET_STRING);
        ByteBuffer curve = content(parts, CURVE);
        byte[] bytes = new byte[curve.remaining()];
        curve.get(bytes);
        return bytes;
    }

    /** Reads an element and returns its content. */
    private static ByteBuffer content(ByteBuffer in, int tag) throws TlsException {
        int found = in.get() & 0xff;
        int length = in.get() & 0xff;
        for (int more = length > 0x80 ? length - 0x80 : 0, i = 0; i < more; i++) {
            length = (i == 0 ? 0 : length << 8) | in.get() & 0xff;
        }
        if (found != tag || length < 0 || length > in.remaining()) {
            throw new TlsException("it has a damaged private key");
        }
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        return content;
    }

    /** An element of less than 64 KB, with the shortest form of its length. */
    private static byte[] element(int tag, byte[] content) {
        int length = content.length;
        if (length < 0x80) {
            return concat(new byte[] {(byte) tag, (byte) length}, content);
        }
        return length < 0x100
                ? concat(new byte[] {(byte) tag, (byte) 0x81, (byte) length}, content)
                : concat(new byte[] {(byte) tag, (byte) 0x82, (byte) (length >> 8), (byte) length}, content);
    }

    private static byte[] concat(byte[]... parts) {
        int size = 0;
        for (byte[] part : parts) {
            size += part.length;
        }
        ByteBuffer all = ByteBuffer.allocate(size);
        for (byte[] part : parts) {
            all.put(part);
        }
        return all.array();
    }

    /** Like {@link #privateKey}, and checks that the key belongs to the certificate. */
    static PrivateKey keyOf(X509Certificate certificate, String text, String password) throws TlsException {
        PrivateKey key = privateKey(text, password, certificate.getPublicKey().getAlgorithm());
        if (!belongsTo(certificate, key)) {
            throw new TlsException("the key does not belong to the certificate");
        }
        return key;
    }

    /** Whether the certificate confirms what the key has signed. */
    private static boolean belongsTo(X509Certificate certificate, PrivateKey key) throws TlsException {
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                };
        byte[] text = "rondo".getBytes(StandardCharsets.US_ASCII);
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            throw new TlsException("the key can't sign: " + e.getMessage(), e);
        }
    }
}
