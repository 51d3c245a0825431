package dev.rondo.compat.clients;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** SeaweedFS with one bucket, on loopback. */
final class S3Server implements AutoCloseable {
    static final String KEY = "test-key";
    static final String SECRET = "test-secret";

    private final ServerProcess process;

    S3Server(String bucket) throws IOException {
        Path folder = ServerProcess.newFolder("s3");
        Path users = Files.writeString(folder.resolve("users.json"), """
        {"identities": [{"name": "test", "actions": ["Admin"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """.formatted(KEY, SECRET));
        List<Integer> ports = RondoNodes.freePorts(4); // gRPC takes their bus ports
        List<String> command = List.of(
                "weed",
                "-logtostderr",
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-s3",
                "-s3.config=" + users,
                "-s3.port=" + ports.get(0),
                "-s3.port.iceberg=0",
                "-s3.localSocket=" + folder.resolve("s3.sock"),
                "-filer.port=" + ports.get(1),
                "-filer.localSocket=" + folder.resolve("filer.sock"),
                "-volume.port=" + ports.get(2),
                "-volume.max=20",
                "-master.port=" + ports.get(3),
                "-master.peers=none",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64");
        process = new ServerProcess("weed", "127.0.0.1", ports.get(0), folder, command).launch();
        try (S3Client client = S3Client.builder()
                .endpointOverride(URI.create(url()))
                .region(Region.US_EAST_1)
                .credentialsProvider(() -> AwsBasicCredentials.create(KEY, SECRET))
                .build()) {
            Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(client::listBuckets);
            client.createBucket(create -> create.bucket(bucket));
        } catch (RuntimeException e) {
            String tail = process.tail();
            close();
            throw new IllegalStateException(tail, e);
        }
    }

    String url() {
        return "http://127.0.0.1:" + process.port();
    }

    @Override
    public void close() {
        process.close();
    }
}
