package dev.rondo.server.net.tls;

import java.util.List;

/**
 * The settings of a server with TLS, also for its connections to other servers. Keys and certificates are texts in the
 * PEM form.
 *
 * @param certificates the server's certificate, followed by those of intermediate authorities
 * @param key the private key of the server's certificate
 * @param keyPassword for an encrypted key
 * @param authorities certificates of the authorities that sign the certificates of the other side
 * @param clients who needs a certificate
 * @param userField the part of their certificates that names a user
 * @param protocols names separated by blanks; empty = those that the JVM regards as secure
 * @param ciphers suites up to TLS 1.2, in the form of OpenSSL; empty = those with forward secrecy
 * @param ciphersuites suites of TLS 1.3, separated by colons; empty = all
 * @param prefersOwnCiphers whether the server's order of suites counts, and not the client's
 * @param sessionCacheSize maximum number of sessions that clients can resume; 0 = the default of the JVM
 * @param sessionSeconds how long a client can resume a session, at least 1
 */
public record TlsSettings(
        String certificates,
        String key,
        String keyPassword,
        List<String> authorities,
        Clients clients,
        UserField userField,
        String protocols,
        String ciphers,
        String ciphersuites,
        boolean prefersOwnCiphers,
        int sessionCacheSize,
        int sessionSeconds) {
    /** Which clients need a certificate. */
    public enum Clients {
        /** No client is asked for one. */
        WITHOUT_CERTIFICATE,
        /** A client may present one, which must then be valid. */
        WITH_OPTIONAL_CERTIFICATE,
        WITH_CERTIFICATE
    }
}
