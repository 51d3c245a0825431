package dev.rondo.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.process.RondoNodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A headless Chromium, which does what a user would do with a page.
 *
 * @see <a href="https://www.w3.org/TR/webdriver2/">WebDriver</a>
 */
final class Browser implements AutoCloseable {
    static final String ENTER = "\uE007";
    static final String ESCAPE = "\uE00C";
    static final String UP = "\uE013";
    static final String DOWN = "\uE015";
    private static final String TAB = "\uE004";
    private static final int MAX_TABS = 40;

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Pattern SESSION = Pattern.compile("\"sessionId\":\"([^\"]+)\"");
    private static final Pattern ELEMENT = Pattern.compile("\"element-[^\"]+\":\"([^\"]+)\"");
    private static final String START =
            """
            {"capabilities": {"alwaysMatch": {"goog:chromeOptions": {"args": ["--headless=new", "--no-sandbox",
                "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
                "--disable-component-update", "--disable-sync", "--window-size=1280,1200"]}}}}""";

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process driver;
    private final String address;
    private final String session;

    Browser() {
        int port = RondoNodes.freePort();
        address = "http://127.0.0.1:" + port;
        try {
            driver = new ProcessBuilder("chromedriver", "--port=" + port)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException("chromedriver does not start", e);
        }
        try {
            patiently().until(() -> send("GET", "/status", "").contains("\"ready\":true"));
            session = "/session/" + only(SESSION, send("POST", "/session", START));
        } catch (RuntimeException e) {
            driver.destroy();
            throw e;
        }
    }

    private static ConditionFactory patiently() {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(IllegalStateException.class);
    }

    private static String json(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }

    private String send(String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(PATIENCE)
                .build();
        try {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 200) {
                throw new IllegalStateException(method + " " + path + ": " + answer.body());
            }
            return answer.body();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static String only(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.find()) {
            throw new IllegalStateException(pattern + " is not in " + text);
        }
        return matcher.group(1);
    }

    void open(String url) {
        send("POST", session + "/url", "{\"url\": \"" + url + "\"}");
    }

    private String find(String xpath) {
        return session + "/element/"
                + only(
                        ELEMENT,
                        send("POST", session + "/element", "{\"using\": \"xpath\", \"value\": \"" + xpath + "\"}"));
    }

    // ---- what a user does ----

    /** Clicks on the element when it can be clicked on. */
    void click(String xpath) {
        patiently().untilAsserted(() -> send("POST", find(xpath) + "/click", "{}"));
    }

    /** Types into the element when it is there, and then presses Enter. */
    void type(String xpath, String text) {
        click(xpath);
        send("POST", find(xpath) + "/value", "{\"text\": " + json(text + ENTER) + "}");
    }

    /** Presses keys one after the other, wherever the focus is. */
    void press(String keys) {
        String actions = keys.chars()
                .mapToObj(key -> json(Character.toString(key)))
                .flatMap(key -> List.of("keyDown", "keyUp").stream()
                        .map(type -> "{\"type\": \"" + type + "\", \"value\": " + key + "}"))
                .collect(Collectors.joining(","));
        send(
                "POST",
                session + "/actions",
                "{\"actions\": [{\"type\": \"key\", \"id\": \"keyboard\", \"actions\": [" + actions + "]}]}");
    }

    /** Presses Tab until the focus is on a link or a button with this text or title. */
    void tabTo(String text) {
        for (int i = 0; i < MAX_TABS; i++) {
            press(TAB);
            if (value("[document.activeElement.textContent, document.activeElement.title].includes(" + json(text) + ")")
                    .equals("true")) {
                return;
            }
        }
        throw new AssertionError("the keyboard does not reach " + text);
    }

    /** Switches the system to dark mode. */
    void preferDarkColours() {
        send(
                "POST",
                session + "/goog/cdp/execute",
                """
                {"cmd": "Emulation.setEmulatedMedia",
                 "params": {"features": [{"name": "prefers-color-scheme", "value": "dark"}]}}""");
    }

    // ---- what a user sees ----

    /** Waits until the element shows all these texts. */
    void await(String xpath, String... texts) {
        patiently().untilAsserted(() -> {
            String present = send("GET", find(xpath) + "/text", "");
            assertTrue(List.of(texts).stream().allMatch(present::contains), List.of(texts) + " in " + present);
        });
    }

    /** Waits until an expression of JavaScript has a value, which is given in JSON. */
    void awaitValue(String expected, String expression) {
        patiently().untilAsserted(() -> assertEquals(expected, value(expression), expression));
    }

    /** The value of an expression of JavaScript, or of its promise, in JSON. */
    String value(String expression) {
        String answer = send(
                "POST", session + "/execute/sync", "{\"args\": [], \"script\": " + json("return " + expression) + "}");
        return answer.substring("{\"value\":".length(), answer.length() - 1);
    }

    @Override
    public void close() {
        try {
            send("DELETE", session, "");
        } finally {
            driver.destroy();
        }
    }
}
