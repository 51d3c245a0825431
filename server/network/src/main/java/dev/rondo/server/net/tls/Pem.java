package dev.rondo.server.net.tls;

import java.io.ByteArrayInputStream;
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
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads keys and certificates in PEM format, as OpenSSL writes them. The JVM reads only keys in PKCS #8 format,
 * and knows few of their ciphers. Bouncy Castle converts the others. Pure functions.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc7468">RFC 7468</a>
 */
final class Pem {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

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
        byte[] key =
                block.group(1).equals("PRIVATE KEY") ? bytes(block) : KeyConversion.toPkcs8(block.group(), password);
        try {
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key));
        } catch (GeneralSecurityException e) {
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

    /** Appends the intermediate authorities that a chain lacks, as OpenSSL does. Prefers those that last longest. */
    static List<X509Certificate> completed(List<X509Certificate> chain, List<X509Certificate> authorities) {
        List<X509Certificate> all = new ArrayList<>(chain);
        while (true) {
            X509Certificate issuer = nextIssuer(all, authorities).orElse(null);
            if (issuer == null || hasSigned(issuer, issuer)) {
                return all;
            }
            all.add(issuer);
        }
    }

    /** The certificate that expires first on the way from a chain to its root authority. */
    static X509Certificate firstToExpire(List<X509Certificate> chain, List<X509Certificate> authorities) {
        List<X509Certificate> all = completed(chain, authorities);
        return Stream.concat(all.stream(), nextIssuer(all, authorities).stream())
                .min(Comparator.comparing(X509Certificate::getNotAfter))
                .orElseThrow();
    }

    private static Optional<X509Certificate> nextIssuer(
            List<X509Certificate> chain, List<X509Certificate> authorities) {
        return authorities.stream()
                .filter(each -> !chain.contains(each) && hasSigned(each, chain.getLast()))
                .max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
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
        String algorithm = switch (key.getAlgorithm()) {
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
