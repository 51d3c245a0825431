package dev.rondo.server.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.net.tls.TlsSettings.Clients;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which keys, certificates and settings a server accepts. */
class ServerTlsTest {
    @TempDir
    private static Path folder;

    private static TestAuthority authority;

    @BeforeAll
    static void create() {
        authority = new TestAuthority(folder).sign("server").sign("other");
    }

    private static ServerTls with(String certificate, String key, String password) throws TlsException {
        return with(certificate, key, password, "", "");
    }

    private static ServerTls with(String certificate, String key, String password, String protocols, String ciphers)
            throws TlsException {
        List<String> authorities = List.of(authority.text("ca.crt"));
        return ServerTls.of(new TlsSettings(
                authority.text(certificate),
                authority.text(key),
                password,
                authorities,
                Clients.WITH_CERTIFICATE,
                UserField.OFF,
                protocols,
                ciphers,
                "",
                false,
                0,
                300));
    }

    private static String refusal(String certificate, String key, String password) {
        return assertThrows(TlsException.class, () -> with(certificate, key, password))
                .getMessage();
    }

    @Test
    @Tag("openssl")
    void keysOfEveryFormThatOpensslWritesAreRead() throws Exception {
        openssl("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"
                + " -keyout ec.key -out ec.crt -subj /CN=ec");
        openssl("ec -in ec.key -out sec1.key");
        openssl("pkcs8 -topk8 -in ec.key -out encrypted.key -passout pass:s3cret");
        openssl("req -x509 -newkey rsa:2048 -nodes -keyout rsa.key -out rsa.crt -subj /CN=rsa");
        openssl("rsa -traditional -in rsa.key -out pkcs1.key");
        openssl("req -x509 -newkey ed25519 -nodes -keyout ed.key -out ed.crt -subj /CN=ed");
        assertTrue(authority.text("sec1.key").contains("BEGIN EC PRIVATE KEY"));
        assertTrue(authority.text("pkcs1.key").contains("BEGIN RSA PRIVATE KEY"));
        with("ec.crt", "ec.key", "");
        with("ec.crt", "sec1.key", "");
        with("ec.crt", "encrypted.key", "s3cret");
        with("rsa.crt", "rsa.key", "");
        with("rsa.crt", "pkcs1.key", "");
        with("ed.crt", "ed.key", "");
        openssl("req -x509 -newkey ed25519 -keyout req.key -out req.crt -subj /CN=req -passout pass:s3cret");
        with("req.crt", "req.key", "s3cret");
        openssl("ec -in ec.key -aes256 -out old.key -passout pass:s3cret");
        with("ec.crt", "old.key", "s3cret");
        String beyondAscii = "p\u00e4ss\u20ac";
        Files.writeString(folder.resolve("password"), beyondAscii);
        for (String command : List.of("ec -aes256", "pkcs8 -topk8")) {
            openssl(command + " -in ec.key -out beyond.key -passout file:password");
            with("ec.crt", "beyond.key", beyondAscii);
        }
        assertEquals(
                "tls-key-file: the key is encrypted; set tls-key-file-pass", refusal("ec.crt", "encrypted.key", ""));
        assertEquals(
                "tls-key-file: the key can't be decrypted with tls-key-file-pass",
                refusal("ec.crt", "encrypted.key", "wrong"));
    }

    private static void openssl(String arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    @Test
    void aKeyOfAnotherCertificateIsRefused() {
        assertEquals(
                "tls-key-file: the key does not belong to the certificate", refusal("server.crt", "other.key", ""));
        assertEquals("tls-cert-file: it has no certificate in the PEM form", refusal("server.key", "server.key", ""));
        assertEquals("tls-key-file: it has no private key in the PEM form", refusal("server.crt", "server.crt", ""));
    }

    @Test
    void protocolsAndCiphersAreNamedAsInRedis() throws TlsException {
        with("server.crt", "server.key", "", "TLSv1.2 tlsv1.3", "DEFAULT:!MEDIUM");
        assertTrue(assertThrows(TlsException.class, () -> with("server.crt", "server.key", "", "TLSv1.1", ""))
                .getMessage()
                .startsWith("tls-protocols: TLSv1.1 is unknown or not secure; choose among"));
        assertEquals(
                "tls-ciphers: there is no secure suite RC4-MD5",
                assertThrows(TlsException.class, () -> with("server.crt", "server.key", "", "", "RC4-MD5"))
                        .getMessage());
    }

    @Test
    void allDefaultSuitesHaveForwardSecrecy() throws TlsException {
        String[] suites = with("server.crt", "server.key", "", "", "")
                .newHandler(ByteBufAllocator.DEFAULT, Runnable::run)
                .engine()
                .getEnabledCipherSuites();

        assertTrue(suites.length > 0);
        for (String suite : suites) { // those of TLS 1.3 name no key exchange, and always have it
            assertTrue(!suite.contains("_WITH_") || suite.contains("DHE_"), suite);
        }
    }

    @Test
    void aChainIsCompletedFromTheAuthorities() throws TlsException {
        authority.issue("leaf", "CN=server", "other", 2);
        assertEquals(
                read("leaf.crt", "other.crt"),
                Pem.completed(read("leaf.crt"), read("ca.crt", "server.crt", "other.crt")));
    }

    @Test
    void aUserIsNamedByTheChosenField() throws Exception {
        authority.issue(
                "named",
                "O=x\\,CN\\=admin,CN=app",
                "ca",
                2,
                new GeneralName(GeneralName.dNSName, "host"),
                new GeneralName(GeneralName.uniformResourceIdentifier, "spiffe://a/b"));
        assertEquals(List.of("app"), UserField.CN.namesIn(read("named.crt").get(0)));
        assertEquals(
                List.of("spiffe://a/b"), UserField.URI.namesIn(read("named.crt").get(0)));
    }

    private static List<X509Certificate> read(String... files) throws TlsException {
        return Pem.certificates(Stream.of(files).map(authority::text).collect(Collectors.joining()));
    }
}
