package dev.rondo.server.engine;

import dev.rondo.membership.Member;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Directive;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.FileErrors;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.net.Endpoint;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.net.tls.ServerTls;
import dev.rondo.server.net.tls.TlsException;
import dev.rondo.server.net.tls.TlsSettings;
import dev.rondo.server.net.tls.UserField;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads keys and certificates from the files that the directives for TLS name, at start, whenever CONFIG SET sets
 * one of these directives, and when a file has changed. If anything is wrong, the node keeps what it has. Thread-safe.
 */
public final class ConfiguredTls {
    private static final Logger log = LoggerFactory.getLogger(ConfiguredTls.class);
    private static final int MAX_FILE_BYTES = 4 << 20;
    private static final int MAX_FILES = 10_000;

    private final NodeRuntime runtime;
    private volatile @Nullable ServerTls incoming;
    private volatile @Nullable ClientTls outgoing;

    public ConfiguredTls(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /** How the console and MIGRATE connect to ports for clients; null without TLS. Valid after {@link #apply}. */
    public @Nullable ClientTls outgoing() {
        return outgoing;
    }

    /** The port for clients of another node. */
    public Endpoint endpointOf(Member member) {
        ClientTls tls = outgoing;
        return new Endpoint(member.host(), member.port(tls != null), tls);
    }

    /** Reads the files that a start with this configuration needs, and keeps nothing. */
    public static void check(Config config) throws StartException {
        if (port(config) != 0) {
            try {
                read(config);
                readOutgoing(config);
            } catch (ConfigException e) {
                throw new StartException(e);
            }
        }
    }

    private static int port(Config config) throws StartException {
        int port = config.get(Config.TLS_PORT);
        if (port == 0 && config.get(Config.TLS_CLUSTER)) {
            throw new StartException("tls-cluster needs tls-port, because consoles connect to that port");
        }
        return port;
    }

    /** Gives the listener a port with TLS if the configuration has one. */
    public void apply(Config config, Listener listener, Housekeeping housekeeping) throws StartException {
        int port = port(config);
        if (port == 0) {
            return;
        }
        TlsRenewal renewal = new TlsRenewal(runtime, config);
        try {
            ServerTls tls = read(config);
            outgoing = readOutgoing(config);
            listener.listenWithTls(port, tls);
            incoming = tls;
            tell(runtime, tls);
        } catch (ConfigException e) {
            throw new StartException(e);
        }
        config.prepareTls(draft -> {
            ServerTls next = read(draft);
            ClientTls nextOutgoing = readOutgoing(draft);
            return () -> {
                listener.tls(next);
                incoming = next;
                outgoing = nextOutgoing;
                tell(runtime, next);
            };
        });
        housekeeping.every(TlsRenewal.TICK_MS, renewal::tick);
    }

    /** Reports the certificates that are in use, and not those in the files. */
    public void addTo(Metrics metrics) {
        ServerTls server = incoming;
        ClientTls client = outgoing;
        X509Certificate ofClient = client == null ? null : client.firstToExpire();
        Map<String, X509Certificate> byRole = new TreeMap<>();
        if (server != null) {
            byRole.put("server", server.firstToExpire());
        }
        if (ofClient != null) {
            byRole.put("client", ofClient);
        }
        metrics.gauges(
                        "rondo_tls_certificate_expiry_timestamp_seconds",
                        "When the node's certificate expires, or that of an authority above it.",
                        values -> byRole.forEach((role, each) ->
                                values.add(each.getNotAfter().toInstant().getEpochSecond(), "role", role)))
                .gauges(
                        "rondo_tls_certificate_lifetime_seconds",
                        "The whole time for which that certificate is valid.",
                        values -> byRole.forEach((role, each) -> values.add(lifetimeSeconds(each), "role", role)));
    }

    private static long lifetimeSeconds(X509Certificate certificate) {
        return certificate
                .getNotBefore()
                .toInstant()
                .until(certificate.getNotAfter().toInstant())
                .toSeconds();
    }

    private static void tell(NodeRuntime runtime, ServerTls tls) {
        Instant end = tls.certificate().getNotAfter().toInstant();
        String subject = tls.certificate().getSubjectX500Principal().getName();
        if (end.isBefore(Instant.ofEpochMilli(runtime.wallMs()))) {
            log.warn("The certificate for TLS, {}, has expired: it was valid until {}", subject, end);
        } else {
            log.info("The certificate for TLS, {}, is valid until {}", subject, end);
        }
    }

    private static ServerTls read(Config config) throws ConfigException {
        boolean asksClients = clients(config) != TlsSettings.Clients.WITHOUT_CERTIFICATE;
        try {
            return ServerTls.of(settings(
                    config,
                    needed(config, Config.TLS_CERT_FILE),
                    needed(config, Config.TLS_KEY_FILE),
                    config.get(Config.TLS_KEY_FILE_PASS),
                    asksClients ? authoritiesOfClients(config) : authorities(config)));
        } catch (TlsException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    private static TlsSettings.Clients clients(Config config) {
        return switch (config.get(Config.TLS_AUTH_CLIENTS)) {
            case "no" -> TlsSettings.Clients.WITHOUT_CERTIFICATE;
            case "optional" -> TlsSettings.Clients.WITH_OPTIONAL_CERTIFICATE;
            default -> TlsSettings.Clients.WITH_CERTIFICATE;
        };
    }

    private static TlsSettings settings(
            Config config, String certificates, String key, String keyPassword, List<String> authorities) {
        return new TlsSettings(
                certificates,
                key,
                keyPassword,
                authorities,
                clients(config),
                UserField.valueOf(config.get(Config.TLS_AUTH_CLIENTS_USER).toUpperCase(Locale.ROOT)),
                config.get(Config.TLS_PROTOCOLS),
                config.get(Config.TLS_CIPHERS),
                config.get(Config.TLS_CIPHERSUITES),
                config.get(Config.TLS_PREFER_SERVER_CIPHERS),
                config.get(Config.TLS_SESSION_CACHE_SIZE),
                // No session can be resumed after a second. The JVM can't do without them.
                config.get(Config.TLS_SESSION_CACHING) ? Math.max(1, config.get(Config.TLS_SESSION_CACHE_TIMEOUT)) : 1);
    }

    /**
     * Reads the files for the link of REPLICAOF; null without TLS. The node needs no port with TLS for that, and no
     * certificate. If it has no authorities either, it trusts those of the JVM.
     */
    public static @Nullable ClientTls readForReplication(Config config) throws IOException {
        if (!config.get(Config.TLS_REPLICATION)) {
            return null;
        }
        try {
            if (!config.get(Config.TLS_CERT_FILE).isEmpty()
                    || !config.get(Config.TLS_CLIENT_CERT_FILE).isEmpty()) {
                return readClient(config, "tls-replication");
            }
            List<String> authorities = authorities(config);
            return ClientTls.of(authorities.isEmpty() ? null : String.join("\n", authorities), null, "");
        } catch (ConfigException | TlsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static @Nullable ClientTls readOutgoing(Config config) throws ConfigException {
        return config.get(Config.TLS_CLUSTER) ? readClient(config, "tls-cluster") : null;
    }

    /** As in Redis, the node presents the certificate of its port, unless it has one for its role as a client. */
    private static ClientTls readClient(Config config, String purpose) throws ConfigException {
        boolean hasOwn = !config.get(Config.TLS_CLIENT_CERT_FILE).isEmpty();
        if (hasOwn == config.get(Config.TLS_CLIENT_KEY_FILE).isEmpty()) {
            throw new ConfigException("tls-client-cert-file and tls-client-key-file must be set together");
        }
        List<String> authorities = authorities(config);
        if (authorities.isEmpty()) {
            throw new ConfigException(purpose + " checks the certificates of other nodes, and nothing says who signs"
                    + " them; set tls-ca-cert-file or tls-ca-cert-dir");
        }
        try {
            return ClientTls.of(settings(
                    config,
                    needed(config, hasOwn ? Config.TLS_CLIENT_CERT_FILE : Config.TLS_CERT_FILE),
                    needed(config, hasOwn ? Config.TLS_CLIENT_KEY_FILE : Config.TLS_KEY_FILE),
                    config.get(hasOwn ? Config.TLS_CLIENT_KEY_FILE_PASS : Config.TLS_KEY_FILE_PASS),
                    authorities));
        } catch (TlsException e) {
            throw new ConfigException(
                    (hasOwn ? "tls-client-cert-file and its key: " : purpose + ": ") + e.getMessage());
        }
    }

    private static String needed(Config config, Directive<String> directive) throws ConfigException {
        if (config.get(directive).isEmpty()) {
            throw new ConfigException("tls-port needs a certificate and its key; set " + directive.name());
        }
        return text(directive, path(config, directive));
    }

    private static List<String> authorities(Config config) throws ConfigException {
        List<String> texts = new ArrayList<>();
        if (!config.get(Config.TLS_CA_CERT_FILE).isEmpty()) {
            texts.add(text(Config.TLS_CA_CERT_FILE, path(config, Config.TLS_CA_CERT_FILE)));
        }
        if (!config.get(Config.TLS_CA_CERT_DIR).isEmpty()) {
            texts.addAll(textsIn(path(config, Config.TLS_CA_CERT_DIR)));
        }
        return texts;
    }

    private static List<String> authoritiesOfClients(Config config) throws ConfigException {
        List<String> texts = authorities(config);
        if (texts.isEmpty()) {
            throw new ConfigException(
                    "clients need a certificate, and nothing says who signs them; set tls-ca-cert-file or"
                            + " tls-ca-cert-dir, or tls-auth-clients no");
        }
        return texts;
    }

    /** The files of a folder that have certificates. */
    private static List<String> textsIn(Path folder) throws ConfigException {
        List<String> texts = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, Files::isRegularFile)) {
            for (Path file : files) {
                String text = text(Config.TLS_CA_CERT_DIR, file);
                if (text.contains("CERTIFICATE-----")) {
                    texts.add(text);
                }
                if (texts.size() > MAX_FILES) {
                    throw new ConfigException("tls-ca-cert-dir: " + folder + " has more than " + MAX_FILES + " files");
                }
            }
        } catch (IOException e) {
            throw unreadable(Config.TLS_CA_CERT_DIR, folder, e);
        }
        return texts;
    }

    static Path path(Config config, Directive<String> directive) {
        return config.dir().resolve(config.get(directive));
    }

    private static String text(Directive<String> directive, Path file) throws ConfigException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new ConfigException(directive.name() + ": " + file + " is too large for certificates");
            }
            return new String(bytes, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw unreadable(directive, file, e);
        }
    }

    private static ConfigException unreadable(Directive<String> directive, Path file, IOException e) {
        return new ConfigException(directive.name() + ": " + file + " can't be read: " + FileErrors.reason(e));
    }
}
