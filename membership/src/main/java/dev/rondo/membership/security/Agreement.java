package dev.rondo.membership.security;

import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * What two nodes have agreed on in their hellos. The TLS handshake repeats the version and the name of the service as
 * its application protocol (ALPN). So it fails if somebody on the path has lowered the version, or has diverted the
 * connection to another port. Immutable.
 */
public final class Agreement {

    private final int version; // the highest one that both nodes speak
    private final @Nullable SSLContext tls;

    Agreement(int version, @Nullable SSLContext tls) {
        this.version = version;
        this.tls = tls;
    }

    /** Returns the engine for the rest of the connection; null if the nodes have agreed to use no secret. */
    public @Nullable SSLEngine newEngine(String service, boolean isCaller) {
        if (tls == null) {
            return null;
        }
        SSLEngine engine = tls.createSSLEngine();
        engine.setUseClientMode(isCaller);
        engine.setSSLParameters(parameters(service));
        return engine;
    }

    /** Runs the TLS handshake, and returns the socket to use from now on. Without a secret, that is the same socket. */
    public Socket secure(Socket socket, String service, boolean isCaller) throws IOException {
        if (tls == null) {
            return socket;
        }
        String host = socket.getInetAddress().getHostAddress();
        SSLSocket secure = (SSLSocket) tls.getSocketFactory().createSocket(socket, host, socket.getPort(), true);
        secure.setUseClientMode(isCaller);
        secure.setSSLParameters(parameters(service));
        secure.startHandshake();
        return secure;
    }

    private SSLParameters parameters(String service) {
        SSLParameters parameters = new SSLParameters();
        parameters.setProtocols(new String[] {ClusterKey.TLS_VERSION});
        parameters.setNeedClientAuth(true);
        parameters.setApplicationProtocols(new String[] {"rondo-" + service + "/" + version});
        return parameters;
    }
}
