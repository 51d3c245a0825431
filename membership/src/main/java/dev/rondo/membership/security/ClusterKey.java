package dev.rondo.membership.security;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;

/**
 * The Ed25519 key pair that all nodes derive from the cluster's name and secret.
 *
 * @param fingerprint a hash of the public key
 * @param tls presents this key in a self-signed certificate, and trusts no other key
 */
record ClusterKey(ByteString fingerprint, SSLContext tls) {

    static final String TLS_VERSION = "TLSv1.3";

    private static final String ED25519 = "Ed25519";
    private static final int KDF_ITERATIONS = 100_000;
    private static final int KEY_BITS = 256;

    /** Slow on purpose, because an eavesdropper can test guesses against the fingerprint. */
    static ClusterKey derive(String clusterName, String secret) {
        try {
            byte[] salt = ("rondo cluster key " + clusterName).getBytes(StandardCharsets.UTF_8);
            byte[] seed = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(secret.toCharArray(), salt, KDF_ITERATIONS, KEY_BITS))
                    .getEncoded();
            PrivateKey privateKey = KeyFactory.getInstance(ED25519)
                    .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed));
            byte[] publicKey =
                    new Ed25519PrivateKeyParameters(seed).generatePublicKey().getEncoded();
            return new ClusterKey(
                    ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(publicKey)),
                    context(privateKey, selfSigned(privateKey, publicKey)));
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JVM cannot make a TLS key from the cluster secret: " + e, e);
        }
    }

    /** The certificate only carries the key. It expired in 1970, so no test passes if anything checks its dates. */
    private static Certificate selfSigned(PrivateKey privateKey, byte[] publicKey)
            throws GeneralSecurityException, IOException {
        AlgorithmIdentifier algorithm = new AlgorithmIdentifier(new ASN1ObjectIdentifier("1.3.101.112")); // RFC 8410
        X500Name name = new X500Name("CN=Rondo node");
        Time epoch = new Time(new ASN1UTCTime("700101000000Z"));
        V3TBSCertificateGenerator generator = new V3TBSCertificateGenerator();
        generator.setSerialNumber(new ASN1Integer(1));
        generator.setIssuer(name);
        generator.setSubject(name);
        generator.setStartDate(epoch);
        generator.setEndDate(epoch);
        generator.setSignature(algorithm);
        generator.setSubjectPublicKeyInfo(new SubjectPublicKeyInfo(algorithm, publicKey));
        TBSCertificate content = generator.generateTBSCertificate();

        Signature signature = Signature.getInstance(ED25519);
        signature.initSign(privateKey);
        signature.update(content.getEncoded());
        byte[] signed = new org.bouncycastle.asn1.x509.Certificate(
                        content, algorithm, new DERBitString(signature.sign()))
                .getEncoded();
        return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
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
