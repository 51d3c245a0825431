package dev.rondo.server.net.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * How a client uses TLS: whom it trusts, and which certificate it presents. Immutable and thread-safe.
 *
 * <p>Without authorities of its own, the client trusts those of the JVM, which sign for everybody. So the server's
 * certificate must also name the host. An authority of the cluster signs only for its nodes, and such certificates
 * often name no host.
 */
public final class ClientTls {
    private final JdkSslContext context;
    private final @Nullable String hostCheck;
    private final @Nullable X509Certificate firstToExpire;

    private ClientTls(JdkSslContext context, @Nullable String hostCheck, @Nullable X509Certificate firstToExpire) {
        this.context = context;
        this.hostCheck = hostCheck;
        this.firstToExpire = firstToExpire;
    }

    /**
     * Creates a client's side of TLS. All texts are in the PEM form.
     *
     * @param authorities certificates of the authorities to trust; null for those of the JVM
     * @param certificates the client's certificate, followed by those of intermediate authorities; null for none
     * @param key the private key of the client's certificate
     */
    public static ClientTls of(@Nullable String authorities, @Nullable String certificates, String key)
            throws TlsException {
        String hostCheck = authorities == null ? "HTTPS" : null;
        try {
            return new ClientTls(
                    (JdkSslContext) builder(authorities, certificates, key, "", hostCheck)
                            .build(),
                    hostCheck,
                    null);
        } catch (SSLException e) {
            throw new TlsException("TLS can't be set up: " + e.getMessage(), e);
        }
    }

    /** Creates the side of a node that connects to other servers. The settings must have authorities. */
    public static ClientTls of(TlsSettings settings) throws TlsException {
        String authorities = String.join("\n", settings.authorities());
        SslContextBuilder builder =
                builder(authorities, settings.certificates(), settings.key(), settings.keyPassword(), null);
        return new ClientTls(
                (JdkSslContext) ServerTls.build(builder, settings),
                null,
                Pem.firstToExpire(certificates(settings.certificates()), certificates(authorities)));
    }

    /** For the connections of a server: its certificate, or that of an authority above it. Otherwise null. */
    public @Nullable X509Certificate firstToExpire() {
        return firstToExpire;
    }

    private static SslContextBuilder builder(
            @Nullable String authorities,
            @Nullable String certificates,
            String key,
            String keyPassword,
            @Nullable String hostCheck)
            throws TlsException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK) // Jedis needs sockets of the JVM
                .endpointIdentificationAlgorithm(hostCheck);
        List<X509Certificate> trusted = authorities == null ? List.of() : certificates(authorities);
        if (authorities != null) {
            builder.trustManager(trusted);
        }
        if (certificates != null) {
            List<X509Certificate> chain = certificates(certificates);
            builder.keyManager(Pem.keyOf(chain.get(0), key, keyPassword), Pem.completed(chain, trusted));
        }
        return builder;
    }

    private static List<X509Certificate> certificates(String text) throws TlsException {
        List<X509Certificate> certificates = Pem.certificates(text);
        if (certificates.isEmpty()) {
            throw new TlsException("a file has no certificate in the PEM form");
        }
        return certificates;
    }

    /** A handler for a connection of Netty. The expensive steps of the handshake don't run on its event loop. */
    public SslHandler newHandler(ByteBufAllocator allocator, String host, int port) {
        return TlsHandlers.create(context.newEngine(allocator, host, port), CompletableFuture::runAsync);
    }

    /** Creates sockets that need {@link #parameters}. */
    public SSLSocketFactory sockets() {
        return context.context().getSocketFactory();
    }

    public SSLParameters parameters() {
        SSLParameters parameters = new SSLParameters();
        parameters.setEndpointIdentificationAlgorithm(hostCheck);
        return parameters;
    }

    /** Adds TLS to a connected socket. Closing the result closes the socket too. */
    public Socket over(Socket connected, String host, int port) throws IOException {
        SSLSocket socket = (SSLSocket) sockets().createSocket(connected, host, port, true);
        socket.setSSLParameters(parameters());
        socket.startHandshake();
        return socket;
    }
}
