package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RedisCli;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;

/** Real clients with TLS on a cluster of two nodes. They must be sent from node to node with TLS too. */
@Tag("openssl")
class TlsIT {
    private static final int KEYS = 8;

    @TempDir
    private static Path folder;

    private static final List<ServerProcess> nodes = new ArrayList<>();
    private static List<Integer> tlsPorts;
    private static Path certificate;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        certificate = folder.resolve("node.crt");
        createCertificate();
        List<Integer> ports = RondoNodes.freePorts(4);
        tlsPorts = ports.subList(2, 4);
        for (int i = 0; i < 2; i++) {
            nodes.add(start(ports.get(i), ports.get(1 - i), tlsPorts.get(i)));
        }
        for (ServerProcess node : nodes) {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> node.awaitPong()
                                    .ask("CLUSTER", "INFO")
                                    .asText()
                                    .contains("cluster_state:ok\r\ncluster_slots_assigned:16384")
                            && node.ask("CLUSTER", "INFO").asText().contains("cluster_size:2")
                            && node.ask("INFO", "cluster").asText().contains("cluster_slots_primary:8192"));
        }
    }

    /** A certificate that signs itself, so that clients can trust it as an authority. */
    private static void createCertificate() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl", "req", "-x509", "-nodes", "-days", "2"));
        command.addAll(List.of("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"));
        command.addAll(List.of("-subj", "/CN=node", "-addext", "subjectAltName=IP:127.0.0.1"));
        command.addAll(List.of("-keyout", folder.resolve("node.key").toString(), "-out", certificate.toString()));
        Process process =
                new ChildProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    private static ServerProcess start(int port, int other, int tlsPort) {
        Path home = RondoNodes.newFolder();
        List<String> arguments = new ArrayList<>(List.of("--bind", "127.0.0.1", "--dir", home + "/data"));
        arguments.addAll(List.of("--port", "" + port, "--join", "127.0.0.1:" + RondoNodes.busPort(other)));
        arguments.addAll(List.of("--tls-port", "" + tlsPort, "--tls-auth-clients", "no"));
        arguments.addAll(List.of("--tls-cert-file", certificate.toString()));
        arguments.addAll(List.of("--tls-key-file", folder.resolve("node.key").toString()));
        return RondoNodes.launchWith(port, home, arguments.toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        nodes.forEach(ServerProcess::close);
    }

    @Test
    void redisCliFollowsTheClusterWithTls() {
        String trusted = certificate.toString();
        for (int i = 0; i < KEYS; i++) {
            String key = "cli:" + i;
            assertEquals(
                    "OK",
                    RedisCli.run(tlsPorts.get(0), "--tls", "--cacert", trusted, "-c", "SET", key, "v")
                            .output());
        }
        RedisCli.Result check = RedisCli.run(
                tlsPorts.get(0), "--tls", "--cacert", trusted, "--cluster", "check", "127.0.0.1:" + tlsPorts.get(0));
        assertTrue(check.output().contains("[OK] All 16384 slots covered."), check.output());
    }

    @Test
    void jedisFollowsTheClusterWithTls() throws IOException, GeneralSecurityException {
        redis.clients.jedis.SslOptions trust = redis.clients.jedis.SslOptions.builder()
                .truststore(trustStore().toFile(), "secret".toCharArray())
                .trustStoreType("PKCS12")
                .build();
        try (redis.clients.jedis.RedisClusterClient client = redis.clients.jedis.RedisClusterClient.builder()
                .nodes(Set.of(new HostAndPort("127.0.0.1", tlsPorts.get(0))))
                .clientConfig(
                        DefaultJedisClientConfig.builder().sslOptions(trust).build())
                .build()) {
            for (int i = 0; i < KEYS; i++) {
                assertEquals("OK", client.set("jedis:" + i, "v"));
            }
            assertEquals(
                    Set.of("127.0.0.1:" + tlsPorts.get(0), "127.0.0.1:" + tlsPorts.get(1)),
                    client.getClusterNodes().keySet());
        }
    }

    private static Path trustStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(certificate)) {
            store.setCertificateEntry(
                    "node", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        Path file = folder.resolve("trusted.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "secret".toCharArray());
        }
        return file;
    }

    @Test
    void lettuceFollowsTheClusterWithTls() {
        RedisClusterClient client = RedisClusterClient.create(RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(tlsPorts.get(0))
                .withSsl(true)
                .build());
        client.setOptions(ClusterClientOptions.builder()
                .sslOptions(SslOptions.builder()
                        .jdkSslProvider()
                        .trustManager(certificate.toFile())
                        .build())
                .build());
        try (StatefulRedisClusterConnection<String, String> connection = client.connect()) {
            for (int i = 0; i < KEYS; i++) {
                assertEquals("OK", connection.sync().set("lettuce:" + i, "v"));
            }
        } finally {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
        }
    }
}
