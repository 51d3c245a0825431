package dev.rondo.server.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.net.tls.TlsSettings.Clients;
import io.netty.buffer.ByteBufAllocator;
import java.nio.file.Path;
import java.util.List;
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
}
