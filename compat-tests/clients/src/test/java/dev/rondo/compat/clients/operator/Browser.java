package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import dev.rondo.compat.testkit.ChildProcesses;
import dev.rondo.compat.testkit.RondoNodes;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;

/** A headless Chromium, which does what a user would do with a page. Selenium drives it. */
final class Browser implements AutoCloseable {
    private static final int MAX_TABS = 40;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Gson JSON = new Gson();

    private final ChromeDriver driver = new ChromeDriver(
            startDriver(),
            new ChromeOptions()
                    .addArguments("--headless=new", "--no-sandbox", "--disable-gpu", "--window-size=1280,1200")
                    .addArguments("--disable-quic", "--no-first-run", "--disable-background-networking")
                    .addArguments("--disable-component-update", "--disable-sync", "--no-proxy-server"));

    /** Starts the driver before its browser, so that both end with this JVM. */
    private static ChromeDriverService startDriver() {
        int port = RondoNodes.freePort();
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(installedDriver())
                .usingPort(port)
                .build();
        try {
            service.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ChildProcesses.adopt(ProcessHandle.current()
                .children()
                .filter(child -> child.info().commandLine().orElse("").contains("--port=" + port))
                .findFirst()
                .orElseThrow());
        return service;
    }

    /** Without the path of a driver, Selenium would download one. */
    private static File installedDriver() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> new File(folder, "chromedriver"))
                .filter(File::canExecute)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("chromedriver is not on the PATH"));
    }

    private static ConditionFactory patiently() {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(WebDriverException.class);
    }

    void open(String url) {
        driver.get(url);
    }

    private WebElement find(String xpath) {
        return driver.findElement(By.xpath(xpath));
    }

    // ---- what a user does ----

    /** Clicks on the element when it can be clicked on. */
    void click(String xpath) {
        patiently().untilAsserted(() -> find(xpath).click());
    }

    /** Types into the element when it is there, and then presses Enter. */
    void type(String xpath, String text) {
        click(xpath);
        find(xpath).sendKeys(text, Keys.ENTER);
    }

    /** Presses keys one after the other, wherever the focus is. */
    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** Presses Tab until the focus is on a link or a button with this text or title. */
    void tabTo(String text) {
        for (int i = 0; i < MAX_TABS; i++) {
            press(Keys.TAB);
            if (value("[document.activeElement.textContent, document.activeElement.title].includes(" + JSON.toJson(text)
                            + ")")
                    .equals("true")) {
                return;
            }
        }
        throw new AssertionError("the keyboard does not reach " + text);
    }

    /** Switches the system to dark mode. */
    void preferDarkColours() {
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", "dark"))));
    }

    // ---- what a user sees ----

    /** Waits until the element shows all these texts. */
    void await(String xpath, String... texts) {
        patiently().untilAsserted(() -> {
            String present = find(xpath).getText();
            assertTrue(List.of(texts).stream().allMatch(present::contains), List.of(texts) + " in " + present);
        });
    }

    /** Waits until an expression of JavaScript has a value, which is given in JSON. */
    void awaitValue(String expected, String expression) {
        patiently().untilAsserted(() -> assertEquals(expected, value(expression), expression));
    }

    /** The value of an expression of JavaScript, or of its promise, in JSON. */
    String value(String expression) {
        return JSON.toJson(driver.executeScript("return " + expression));
    }

    @Override
    public void close() {
        driver.quit();
    }
}
