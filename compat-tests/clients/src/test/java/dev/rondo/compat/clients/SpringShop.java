package dev.rondo.compat.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** The example for Spring Boot in a process of its own, and the requests of its customers. Thread-safe. */
final class SpringShop implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** How Tomcat logs a request that has failed because the connection to Redis was closed. */
    private static final Pattern BROKEN_CONNECTION =
            Pattern.compile("with root cause\\s+.*(Connection reset|Broken pipe|Connection closed)");

    private final int port = RondoNodes.freePort();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ServerProcess process;
    private int failures; // guarded by this

    /** Starts the shop, with nothing changed but its ports. Does not wait for it. */
    SpringShop(int redisPort) {
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                RepositoryRoot.find()
                        .resolve("examples/spring-boot/target/shop.jar")
                        .toString(),
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--spring.data.redis.port=" + redisPort);
        process = new ServerProcess("shop", "127.0.0.1", port, ServerProcess.newFolder("shop"), command).launch();
    }

    /** Waits until the log of the shop has this text. */
    void awaitLogged(String text) {
        Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .failFast(() -> assertTrue(process.isAlive(), process::tail))
                .untilAsserted(() -> assertTrue(process.output().contains(text), () -> text + "\n" + process.tail()));
    }

    long timesLogged(String text) {
        return process.output().lines().filter(line -> line.contains(text)).count();
    }

    String get(String path) {
        return send(request(path).build()).body();
    }

    /** Puts a fruit into a new cart, and returns the id of its session. */
    String newCart() {
        HttpResponse<String> response = send(addFruit().build());
        assertEquals("1", response.body());
        String cookie = response.headers().firstValue("Set-Cookie").orElseThrow();
        String value = cookie.substring("SESSION=".length(), cookie.indexOf(';'));
        return new String(Base64.getDecoder().decode(value), ISO_8859_1);
    }

    /** Puts a fruit into the cart of a session, and returns the number of fruits in it. */
    int addToCart(String session) {
        String cookie = "SESSION=" + Base64.getEncoder().encodeToString(session.getBytes(ISO_8859_1));
        return Integer.parseInt(
                send(addFruit().header("Cookie", cookie).build()).body());
    }

    private HttpRequest.Builder addFruit() {
        return request("cart/apple").POST(HttpRequest.BodyPublishers.noBody());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
                .timeout(PATIENCE);
    }

    /** Repeats a request that fails because of a broken connection to Redis. Any other failure fails the test. */
    private synchronized HttpResponse<String> send(HttpRequest request) {
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                String log = process.output();
                assertTrue(
                        ++failures <= BROKEN_CONNECTION.matcher(log).results().count(), log);
                response = http.send(request, HttpResponse.BodyHandlers.ofString());
                assertEquals(200, response.statusCode(), process::output);
            }
            return response;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
