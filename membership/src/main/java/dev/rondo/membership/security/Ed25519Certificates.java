package dev.rondo.membership.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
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
 * The steps for which the JDK has no API. Only this class uses Bouncy Castle, so a node without a secret does not spend
 * its start on checking the signature of that jar.
 */
final class Ed25519Certificates {
    static final String ED25519 = "Ed25519";

    private Ed25519Certificates() {}

    static byte[] publicKeyOf(byte[] seed) {
        return new Ed25519PrivateKeyParameters(seed).generatePublicKey().getEncoded();
    }

    /** The certificate only carries the key. It expired in 1970, so no test passes if anything checks its dates. */
    static Certificate selfSigned(PrivateKey privateKey, byte[] publicKey)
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
}
