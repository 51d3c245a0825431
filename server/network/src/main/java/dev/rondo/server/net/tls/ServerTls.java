package dev.rondo.server.net.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * What a server needs to accept clients with TLS. It uses OpenSSL if netty-tcnative is in the class path, and otherwise
 * the JVM. Immutable and thread-safe.
 */
public final class ServerTls {
    /** Without static RSA, nobody can read recordings who learns the private key later. */
    private static final String FORWARD_SECRECY = "DEFAULT:!kRSA";

    private final SslContext context;
    private final X509Certificate certificate;
    private final X509Certificate firstToExpire;
    private final boolean prefersOwnCiphers;
    private final UserField userField;

    private ServerTls(
            SslContext context, X509Certificate certificate, X509Certificate firstToExpire, TlsSettings settings) {
        this.context = context;
        this.certificate = certificate;
        this.firstToExpire = firstToExpire;
        this.prefersOwnCiphers = settings.prefersOwnCiphers();
        this.userField = settings.userField();
    }

    /**
     * Checks the settings, keys and certificates.
     *
     * @throws TlsException with a sentence that begins with the directive of the failure
     */
    public static ServerTls of(TlsSettings settings) throws TlsException {
        List<X509Certificate> chain = certificates("tls-cert-file", settings.certificates());
        X509Certificate certificate = chain.get(0);
        List<X509Certificate> authorities = new ArrayList<>();
        for (String text : settings.authorities()) {
            authorities.addAll(certificates("tls-ca-cert-file", text));
        }
        SslContextBuilder builder = SslContextBuilder.forServer(
                        key(settings, certificate), Pem.completed(chain, authorities))
                .sessionCacheSize(settings.sessionCacheSize())
                .sessionTimeout(settings.sessionSeconds());
        if (settings.clients() != TlsSettings.Clients.WITHOUT_CERTIFICATE) {

            builder.trustManager(authorities)
                    .clientAuth(
                            settings.clients() == TlsSettings.Clients.WITH_CERTIFICATE
                                    ? ClientAuth.REQUIRE
                                    : ClientAuth.OPTIONAL);
        }
        return new ServerTls(build(builder, settings), certificate, Pem.firstToExpire(chain, authorities), settings);
    }

    /** Builds either side of TLS with the protocols and cipher suites of the settings. */
    static SslContext build(SslContextBuilder builder, TlsSettings settings) throws TlsException {
        try {
            SSLParameters secure = SSLContext.getDefault().getDefaultSSLParameters();
            if (!settings.protocols().isBlank()) {
                builder.protocols(protocols(settings.protocols(), List.of(secure.getProtocols())));
            }
            builder.ciphers(suites(settings, List.of(secure.getCipherSuites())), SupportedCipherSuiteFilter.INSTANCE);
            return builder.build();
        } catch (SSLException | GeneralSecurityException | IllegalArgumentException e) {
            throw new TlsException("TLS can't be set up: " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> certificates(String directive, String text) throws TlsException {
        try {
            List<X509Certificate> certificates = Pem.certificates(text);
            if (certificates.isEmpty()) {
                throw new TlsException("it has no certificate in the PEM form");
            }
            return certificates;
        } catch (TlsException e) {
            throw new TlsException(directive + ": " + e.getMessage(), e);
        }
    }

    private static PrivateKey key(TlsSettings settings, X509Certificate certificate) throws TlsException {
        try {
            return Pem.keyOf(certificate, settings.key(), settings.keyPassword());
        } catch (TlsException e) {
            throw new TlsException("tls-key-file: " + e.getMessage(), e);
        }
    }

    private static List<String> protocols(String names, List<String> secure) throws TlsException {
        List<String> chosen = new ArrayList<>();
        for (String name : names.strip().split("\\s+")) {
            chosen.add(secure.stream()
                    .filter(name::equalsIgnoreCase)
                    .findFirst()
                    .orElseThrow(() -> new TlsException(
                            "tls-protocols: " + name + " is unknown or not secure; choose among " + secure)));
        }
        return chosen;
    }

    private static List<String> suites(TlsSettings settings, List<String> secure) throws TlsException {
        List<String> chosen = new ArrayList<>();
        if (settings.ciphersuites().isBlank()) {
            secure.stream().filter(CipherSuites::isOfTls13).forEach(chosen::add);
        } else {
            chosen.addAll(CipherSuites.named(settings.ciphersuites().strip(), secure));
        }
        chosen.addAll(CipherSuites.listed(
                settings.ciphers().isBlank()
                        ? FORWARD_SECRECY
                        : settings.ciphers().strip(),
                secure));
        return chosen;
    }

    /**
     * Checks the dates of a client's certificate, if it has one. The JVM does not do so if the certificate is itself
     * among those of the authorities, or when the client resumes a session.
     *
     * @return the users that the certificate names
     */
    public List<String> identify(SslHandler ofClient) throws CertificateException {
        try {
            Certificate[] chain = ofClient.engine().getSession().getPeerCertificates();
            if (chain[0] instanceof X509Certificate certificate) {
                certificate.checkValidity();
                return userField.namesIn(certificate);
            }
        } catch (SSLPeerUnverifiedException e) {
            // the client has none, and needs none
        }
        return List.of();
    }

    /** The certificate that clients see. */
    public X509Certificate certificate() {
        return certificate;
    }

    /** The server's certificate, or that of an authority above it. Clients refuse the server when it has expired. */
    public X509Certificate firstToExpire() {
        return firstToExpire;
    }

    /**
     * A handler for one connection.
     *
     * @param computing runs the expensive steps of the handshake
     */
    public SslHandler newHandler(ByteBufAllocator allocator, Executor computing) {
        SslHandler handler = TlsHandlers.create(context.newEngine(allocator), computing);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setUseCipherSuitesOrder(prefersOwnCiphers);
        handler.engine().setSSLParameters(parameters);
        return handler;
    }
}
