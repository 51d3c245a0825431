package dev.rondo.server.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.net.tls.TlsSettings.Clients;
import io.netty.buffer.ByteBufAllocator;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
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
    void keysOfEveryFormThatOpensslWritesAreRead() throws TlsException {
        authority.run("ec", "-in", "server.key", "-out", "sec1.key");
        authority.run("pkcs8", "-topk8", "-in", "server.key", "-out", "encrypted.key", "-passout", "pass:s3cret");
        authority.run(
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-keyout",
                "rsa.key",
                "-out",
                "rsa.crt",
                "-subj",
                "/CN=rsa");
        authority.run("rsa", "-traditional", "-in", "rsa.key", "-out", "pkcs1.key");
        authority.run(
                "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", "ed.key", "-out", "ed.crt", "-subj",
                "/CN=ed");
        assertTrue(authority.text("sec1.key").contains("BEGIN EC PRIVATE KEY"));
        assertTrue(authority.text("pkcs1.key").contains("BEGIN RSA PRIVATE KEY"));
        with("server.crt", "server.key", "");
        with("server.crt", "sec1.key", "");
        with("server.crt", "encrypted.key", "s3cret");
        with("rsa.crt", "rsa.key", "");
        with("rsa.crt", "pkcs1.key", "");
        with("ed.crt", "ed.key", "");
        authority.run(
                List.of("req -x509 -newkey ed25519 -keyout req.key -out req.crt -subj /CN=req -passout pass:s3cret"
                        .split(" ")));
        with("req.crt", "req.key", "s3cret");
        authority.run("ec", "-in", "server.key", "-aes256", "-out", "old.key", "-passout", "pass:s3cret");
        with("server.crt", "old.key", "s3cret");
        assertEquals(
                "tls-key-file: the key is encrypted; set tls-key-file-pass",
                refusal("server.crt", "encrypted.key", ""));
        assertEquals(
                "tls-key-file: the key can't be decrypted with tls-key-file-pass",
                refusal("server.crt", "encrypted.key", "wrong"));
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
        authority.run(List.of(
                "x509 -req -in server.csr -out leaf.crt -CA other.crt -CAkey other.key -CAcreateserial".split(" ")));
        assertEquals(
                read("leaf.crt", "other.crt"),
                Pem.completed(read("leaf.crt"), read("ca.crt", "server.crt", "other.crt")));
    }

    @Test
    void aUserIsNamedByTheChosenField() throws Exception {
        authority.run(
                List.of("req -x509 -key server.key -out named.crt -subj /O=x,CN=admin/CN=app".split(" ")),
                "-addext",
                "subjectAltName=DNS:host,URI:spiffe://a/b");
        assertEquals(List.of("app"), UserField.CN.namesIn(read("named.crt").get(0)));
        assertEquals(
                List.of("spiffe://a/b"), UserField.URI.namesIn(read("named.crt").get(0)));
    }

    private static List<X509Certificate> read(String... files) throws TlsException {
        return Pem.certificates(Stream.of(files).map(authority::text).collect(Collectors.joining()));
    }
}
