package dev.rondo.server.net.tls;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** An authority that signs certificates during a test. For one thread at a time. */
public final class TestAuthority {
    private static final String AUTHORITY = "ca";
    private static final int DAYS = 2;

    private record Owner(X500Name subject, KeyPair keys) {}

    private final Path folder;
    private final Map<String, Owner> owners = new HashMap<>();
    private long serial;

    /** Creates the authority. All files are in this folder. */
    public TestAuthority(Path folder) {
        this.folder = folder;
        issue(AUTHORITY, "CN=authority", AUTHORITY, DAYS);
    }

    /** Creates the files NAME.crt and NAME.key. */
    public TestAuthority sign(String name) {
        return sign(name, DAYS);
    }

    /** Like {@link #sign(String)}. With a negative number of days, the certificate has expired. */
    public TestAuthority sign(String name, int days) {
        issue(name, "CN=" + name, AUTHORITY, days);
        return this;
    }

    /** Like {@link #sign(String, int)}, with any subject. The issuer is the name of another certificate. */
    void issue(String name, String subject, String issuer, int days, GeneralName... otherNames) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            Owner owner = new Owner(new X500Name(subject), generator.generateKeyPair());
            owners.put(name, owner);
            Owner signer = requireNonNull(owners.get(issuer));
            Instant end = Instant.now().plus(Duration.ofDays(days));
            X509v3CertificateBuilder certificate = new JcaX509v3CertificateBuilder(
                    signer.subject,
                    BigInteger.valueOf(++serial),
                    Date.from(end.minus(Duration.ofDays(Math.abs(days) + 1))),
                    Date.from(end),
                    owner.subject,
                    owner.keys.getPublic());
            if (name.equals(AUTHORITY)) {
                certificate.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
            }
            if (otherNames.length > 0) {
                certificate.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(otherNames));
            }
            write(
                    name + ".key",
                    new PemObject("PRIVATE KEY", owner.keys.getPrivate().getEncoded()));
            write(
                    name + ".crt",
                    certificate.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer.keys.getPrivate())));
        } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private void write(String name, Object content) throws IOException {
        try (JcaPEMWriter writer = new JcaPEMWriter(Files.newBufferedWriter(file(name)))) {
            writer.writeObject(content);
        }
    }

    public Path file(String name) {
        return folder.resolve(name);
    }

    public String text(String name) {
        try {
            return Files.readString(file(name));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A client that trusts the authority and presents no certificate. */
    public ClientTls client() {
        try {
            return ClientTls.of(text("ca.crt"), null, "");
        } catch (TlsException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A client that presents the certificate with this name. */
    public ClientTls client(String name) {
        try {
            return ClientTls.of(text("ca.crt"), text(name + ".crt"), text(name + ".key"));
        } catch (TlsException e) {
            throw new IllegalStateException(e);
        }
    }
}
