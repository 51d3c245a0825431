package dev.rondo.server.cli.transfer;

import dev.rondo.membership.HostPort;
import dev.rondo.server.backup.ClusterLinks;
import dev.rondo.server.backup.RespLink;
import dev.rondo.server.cli.support.PasswordOption;
import dev.rondo.server.cli.support.TlsOptions;
import dev.rondo.server.command.Errors;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;

/**
 * The server or cluster that a subcommand talks to. Immutable.
 *
 * @param address the server, or any node of the cluster
 * @param user null for "default"
 * @param password null for none
 * @param tls null without TLS
 */
record Remote(
        HostAndPort address,
        @Nullable String user,
        @Nullable String password,
        @Nullable ClientTls tls) {
    private static final String DEFAULT_ADDRESS = "127.0.0.1:6379";
    private static final int TIMEOUT_MS = 30_000;

    /**
     * The names of the options for one side of a copy.
     *
     * @param address the option with the address
     * @param prefix begins the names of the other options
     * @param variable the environment variable with the password
     */
    record Names(String address, String prefix, String variable) {
        /** The names for a command that needs only one server. */
        static Names of(String address) {
            return new Names(address, "--", "REDISCLI_AUTH");
        }

        private PasswordOption password() {
            return new PasswordOption(prefix + "password", variable);
        }

        void addTo(CommandSpec spec) {
            spec.addOption(OptionSpec.builder(address)
                    .type(String.class)
                    .paramLabel("HOST:PORT")
                    .description("the server, or any node of the cluster; default: " + DEFAULT_ADDRESS)
                    .build());
            spec.addOption(OptionSpec.builder(prefix + "user")
                    .type(String.class)
                    .paramLabel("NAME")
                    .description("the user to log in as; default: default")
                    .build());
            password().addTo(spec);
            new TlsOptions(prefix).addTo(spec);
        }

        Remote read(ParseResult options) throws IOException {
            String text = options.matchedOptionValue(address, DEFAULT_ADDRESS);
            try {
                HostPort parsed = HostPort.parse(text);
                return new Remote(
                        new HostAndPort(parsed.host(), parsed.port()),
                        options.matchedOptionValue(prefix + "user", null),
                        password().read(options),
                        new TlsOptions(prefix).read(options));
            } catch (IllegalArgumentException e) {
                throw new IOException(address + " " + text + " is not HOST:PORT", e);
            }
        }
    }

    /** Another node of the same cluster. */
    Remote at(HostAndPort other) {
        return new Remote(other, user, password, tls);
    }

    /** Links to all nodes, for snapshots. */
    ClusterLinks links() {
        List<String> login = password == null ? List.of() : List.of("AUTH", user == null ? "default" : user, password);
        return new ClusterLinks(address.toString(), node -> {
            HostAndPort to = HostAndPort.from(node);
            return new RespLink(
                    node,
                    () -> RespClient.connect(Sockets.system(), to.getHost(), to.getPort(), RespLink.TIMEOUT_MS, tls),
                    login);
        });
    }

    boolean isCluster() {
        try (RedisClient client = server(0)) {
            return client.info("cluster").contains("cluster_enabled:1");
        }
    }

    boolean isRondo() {
        try (RedisClient client = server(0)) {
            return client.info("server").contains("rondo_version:");
        }
    }

    /** The primary of each range of slots. A server without a cluster has one range. */
    Map<String, HostAndPort> primaries() {
        if (!isCluster()) {
            return Map.of("all", address);
        }
        try (RedisClient client = server(0)) {
            return primaries(client);
        }
    }

    /** As the other method, as the cluster tells this client. */
    Map<String, HostAndPort> primaries(UnifiedJedis client) {
        Map<String, HostAndPort> found = new LinkedHashMap<>();
        for (Object each :
                (List<?>) client.executeCommand(new CommandArguments(Protocol.Command.CLUSTER).add("SLOTS"))) {
            List<?> range = (List<?>) each;
            List<?> primary = (List<?>) range.get(2);
            String host = primary.get(0) instanceof byte[] name ? Ascii.string(name) : "";
            int port = (int) (long) (Long) primary.get(1);
            // A node that does not know its own address leaves it out.
            found.put(
                    range.get(0) + "-" + range.get(1),
                    new HostAndPort(host.isEmpty() ? address.getHost() : host, port));
        }
        return found;
    }

    /** Opens one connection, which follows no redirections and repeats no commands. */
    Connection connection() {
        return new Connection(address, config().build());
    }

    /** Connects to one database of a server that is not in a cluster. */
    RedisClient server(int database) {
        return RedisClient.builder()
                .hostAndPort(address)
                .clientConfig(config().database(database).build())
                .build();
    }

    /** Connects to one database of a cluster. */
    RedisClusterClient cluster(int database) {
        return RedisClusterClient.builder()
                .nodes(Set.of(address))
                .clientConfig(config().database(database).build())
                .build();
    }

    @SuppressWarnings("deprecation") // the newer way takes only key stores
    private DefaultJedisClientConfig.Builder config() {
        DefaultJedisClientConfig.Builder config =
                DefaultJedisClientConfig.builder().user(user).password(password).timeoutMillis(TIMEOUT_MS);
        return tls == null
                ? config
                : config.ssl(true).sslSocketFactory(tls.sockets()).sslParameters(tls.parameters());
    }

    /** The innermost reason of a failure, which is the one that says something. */
    static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return Errors.withoutArguments(String.valueOf(cause.getMessage()));
    }
}
