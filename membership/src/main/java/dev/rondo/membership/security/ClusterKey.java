package dev.rondo.membership.security;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * The Ed25519 key pair that all nodes derive from the cluster's name and secret.
 *
 * @param fingerprint a hash of the public key
 * @param tls presents this key in a self-signed certificate, and trusts no other key
 */
record ClusterKey(ByteString fingerprint, SSLContext tls) {

    static final String TLS_VERSION = "TLSv1.3";

    private static final int KDF_ITERATIONS = 100_000;
    private static final int KEY_BITS = 256;

    /** Slow on purpose, because an eavesdropper can test guesses against the fingerprint. */
    static ClusterKey derive(String clusterName, String secret) {
        try {
            byte[] salt = ("rondo cluster key " + clusterName).getBytes(StandardCharsets.UTF_8);
            byte[] seed = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(secret.toCharArray(), salt, KDF_ITERATIONS, KEY_BITS))
                    .getEncoded();
            PrivateKey privateKey = KeyFactory.getInstance(Ed25519Certificates.ED25519)
                    .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed));
            byte[] publicKey = Ed25519Certificates.publicKeyOf(seed);
            return new ClusterKey(
                    ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(publicKey)),
                    context(privateKey, Ed25519Certificates.selfSigned(privateKey, publicKey)));
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JVM cannot make a TLS key from the cluster secret: " + e, e);
        }
    }

    private static SSLContext context(PrivateKey key, Certificate certificate)
            throws GeneralSecurityException, IOException {
        char[] noPassword = {};
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("node", key, noPassword, new Certificate[] {certificate});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, noPassword);
        SSLContext context = SSLContext.getInstance(TLS_VERSION);
        context.init(keys.getKeyManagers(), new TrustManager[] {new PinnedKey(certificate.getPublicKey())}, null);
        return context;
    }

    /** Trusts one public key. Names, dates and issuers play no part. */
    private record PinnedKey(PublicKey key) implements X509TrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (chain.length != 1 || !key.equals(chain[0].getPublicKey())) {
                throw new CertificateException("the peer's certificate is not derived from the cluster secret");
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
