package dev.rondo.server.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * S3 and STS on loopback. While it is open, system properties send the SDK here, and keep it from the metadata service.
 * The bucket "backups" has the rules of a bucket with Object Lock and those of Cloudflare R2 at once.
 */
public final class MockAws implements AutoCloseable {
    static final String ROLE = "arn:aws:iam::123456789012:role/backups";

    private static final String BUCKET = "/backups";
    private static final String KEY = "lasting-key";

    final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    final Map<String, TreeMap<Integer, byte[]>> uploads = new ConcurrentHashMap<>();
    /** The access key of each request to S3. */
    final List<String> keysUsed = new CopyOnWriteArrayList<>();
    /** Where each download has begun. */
    final List<Integer> downloads = new CopyOnWriteArrayList<>();

    volatile int bytesUntilBreak = Integer.MAX_VALUE;
    volatile int breaksAtOffset = Integer.MAX_VALUE;
    volatile boolean ignoresRanges;
    volatile boolean isOverloaded;
    volatile String validToken = "";
    volatile Duration sessionTime = Duration.ofHours(1);

    private final HttpServer server;
    private final Map<String, @Nullable String> formerProperties = new HashMap<>();
    private final List<String> sessions = new ArrayList<>();

    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        private final int status;
        private final String code;

        Refusal(int status, String code, String message) {
            super(message);
            this.status = status;
            this.code = code;
        }
    }

    public MockAws() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::handle);
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        set("aws.disableEc2Metadata", "true");
        set("aws.endpointUrlS3", url);
        set("aws.endpointUrlSts", url);
        set("aws.region", "auto");
        set("aws.accessKeyId", KEY);
        set("aws.secretAccessKey", "secret");
        set("aws.maxAttempts", "1");
    }

    /** Sets a system property until {@link #close}. */
    void set(String property, String value) {
        String former = System.setProperty(property, value);
        if (!formerProperties.containsKey(property)) {
            formerProperties.put(property, former);
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            boolean isSts = exchange.getRequestURI().getPath().equals("/");
            try {
                if (isSts) {
                    assumeRole(exchange, fields(new String(body, UTF_8)));
                } else {
                    serveS3(exchange, body);
                }
            } catch (Refusal e) {
                String error = tag("Error", tag("Code", e.code) + tag("Message", String.valueOf(e.getMessage())));
                answer(exchange, e.status, isSts ? tag("ErrorResponse", error) : error);
            }
        }
    }

    private void assumeRole(HttpExchange exchange, Map<String, String> form) throws IOException, Refusal {
        if (!"AssumeRoleWithWebIdentity".equals(form.get("Action"))
                || !ROLE.equals(form.get("RoleArn"))
                || !form.getOrDefault("RoleSessionName", "").matches("[\\w+=,.@-]{2,64}")) {
            throw new Refusal(400, "ValidationError", "A parameter is invalid");
        }
        if (!validToken.equals(form.get("WebIdentityToken"))) {
            throw new Refusal(400, "ExpiredTokenException", "Token expired");
        }
        String key = "session-" + (sessions.size() + 1);
        sessions.add(key);
        String credentials = tag("AccessKeyId", key)
                + tag("SecretAccessKey", "secret")
                + tag("SessionToken", "token-of-" + key)
                + tag("Expiration", Instant.now().plus(sessionTime).toString());
        String result = tag("AssumeRoleWithWebIdentityResult", tag("Credentials", credentials));
        answer(exchange, 200, tag("AssumeRoleWithWebIdentityResponse", result));
    }

    private void serveS3(HttpExchange exchange, byte[] body) throws IOException, Refusal {
        if (isOverloaded) {
            throw new Refusal(503, "SlowDown", "Please reduce your request rate");
        }
        authenticate(exchange);
        String path = exchange.getRequestURI().getPath();
        if (!path.equals(BUCKET) && !path.startsWith(BUCKET + "/")) {
            throw new Refusal(404, "NoSuchBucket", "The specified bucket does not exist");
        }
        String key = path.substring(Math.min(path.length(), BUCKET.length() + 1));
        Map<String, String> query =
                fields(requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""));
        switch (exchange.getRequestMethod()) {
            case "GET" -> {
                if (key.isEmpty()) {
                    answer(exchange, 200, tag("ListBucketResult", list(query.getOrDefault("prefix", ""))));
                } else {
                    download(exchange, key);
                }
            }
            case "POST" -> {
                if (query.containsKey("uploads")) {
                    uploads.put(key, new TreeMap<>());
                    answer(exchange, 200, tag("InitiateMultipartUploadResult", tag("UploadId", key)));
                } else {
                    complete(exchange, key);
                }
            }
            case "PUT" -> uploadPart(exchange, key, Integer.parseInt(requireNonNull(query.get("partNumber"))), body);
            default -> {
                (query.containsKey("uploadId") ? uploads : objects).remove(key);
                exchange.sendResponseHeaders(204, -1);
            }
        }
    }

    private void authenticate(HttpExchange exchange) throws Refusal {
        String key = header(exchange, "Authorization").replaceFirst(".*Credential=([^/]*)/.*", "$1");
        keysUsed.add(key);
        boolean isSession = sessions.contains(key)
                && header(exchange, "X-Amz-Security-Token").equals("token-of-" + key);
        if (!isSession && !key.equals(KEY)) {
            throw new Refusal(403, "InvalidAccessKeyId", "The access key does not exist");
        }
        if (header(exchange, "X-Amz-Content-Sha256").startsWith("STREAMING-AWS4")) {
            throw new Refusal(501, "NotImplemented", "STREAMING-AWS4-HMAC-SHA256-PAYLOAD not implemented");
        }
    }

    private String list(String prefix) {
        return objects.keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> {
                    int slash = key.indexOf('/', prefix.length());
                    return slash < 0
                            ? tag("Contents", tag("Key", key))
                            : tag("CommonPrefixes", tag("Prefix", key.substring(0, slash + 1)));
                })
                .distinct()
                .collect(Collectors.joining());
    }

    private void uploadPart(HttpExchange exchange, String key, int number, byte[] body) throws IOException, Refusal {
        String checksum = header(exchange, "Content-MD5");
        if (checksum.isEmpty()) {
            throw new Refusal(400, "InvalidRequest", "A checksum is required for requests with Object Lock");
        }
        if (!checksum.equals(Md5Utils.md5AsBase64(body))) {
            throw new Refusal(400, "BadDigest", "The Content-MD5 does not match");
        }
        requireNonNull(uploads.get(key)).put(number, body);
        exchange.getResponseHeaders().set("ETag", eTag(body));
        exchange.sendResponseHeaders(200, -1);
    }

    private void complete(HttpExchange exchange, String key) throws IOException, Refusal {
        List<byte[]> parts = List.copyOf(requireNonNull(uploads.get(key)).values());
        int size = parts.getFirst().length;
        if (parts.size() > 1 && size < 5 << 20) {
            throw new Refusal(400, "EntityTooSmall", "A part is smaller than 5 MiB");
        }
        if (parts.getLast().length > size
                || parts.subList(0, parts.size() - 1).stream().anyMatch(part -> part.length != size)) {
            throw new Refusal(400, "InvalidPart", "All non-trailing parts must have the same length");
        }
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        parts.forEach(whole::writeBytes);
        objects.put(key, whole.toByteArray());
        uploads.remove(key);
        answer(exchange, 200, tag("CompleteMultipartUploadResult", tag("Key", key)));
    }

    /** An answer with fewer bytes than announced makes the server close the connection. */
    private void download(HttpExchange exchange, String key) throws IOException, Refusal {
        byte[] object = objects.get(key);
        if (object == null) {
            throw new Refusal(404, "NoSuchKey", "The specified key does not exist");
        }
        String expectedTag = header(exchange, "If-Match");
        if (!expectedTag.isEmpty() && !expectedTag.equals(eTag(object))) {
            throw new Refusal(412, "PreconditionFailed", "A precondition did not hold");
        }
        String range = ignoresRanges ? "" : header(exchange, "Range");
        int from = range.isEmpty() ? 0 : Integer.parseInt(range.replaceFirst("bytes=(\\d+)-", "$1"));
        downloads.add(from);
        exchange.getResponseHeaders().set("ETag", eTag(object));
        if (!range.isEmpty()) {
            exchange.getResponseHeaders()
                    .set("Content-Range", "bytes " + from + "-" + (object.length - 1) + "/" + object.length);
        }
        exchange.sendResponseHeaders(range.isEmpty() ? 200 : 206, object.length - from);
        int count = Math.min(Math.min(object.length, breaksAtOffset) - from, bytesUntilBreak);
        exchange.getResponseBody().write(object, from, count);
        exchange.getResponseBody().flush();
    }

    private static String eTag(byte[] bytes) {
        return "\"" + Arrays.hashCode(bytes) + "\"";
    }

    private static String header(HttpExchange exchange, String name) {
        return requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
    }

    private static Map<String, String> fields(String encoded) {
        return Stream.of(encoded.split("&"))
                .map(field -> field.split("=", 2))
                .collect(Collectors.toMap(
                        field -> field[0], field -> field.length == 1 ? "" : URLDecoder.decode(field[1], UTF_8)));
    }

    private static String tag(String name, String content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }

    private static void answer(HttpExchange exchange, int status, String xml) throws IOException {
        byte[] bytes = xml.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    public void goAway() {
        server.stop(0);
    }

    @Override
    public void close() {
        goAway();
        formerProperties.forEach((property, value) -> {
            if (value == null) {
                System.clearProperty(property);
            } else {
                System.setProperty(property, value);
            }
        });
    }
}
