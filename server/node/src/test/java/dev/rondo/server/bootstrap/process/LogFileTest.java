package dev.rondo.server.bootstrap.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.json.JSONObject;
import org.junit.jupiter.api.Test;

/** The formats of the log. */
class LogFileTest {
    @Test
    void eachEventIsOneLineWithAnObject() {
        LoggerContext context = new LoggerContext();
        LoggingEvent event = new LoggingEvent(
                "",
                context.getLogger("some.Name"),
                Level.WARN,
                "The {} can't be \"used\"",
                new IllegalStateException("first\nsecond"),
                new Object[] {"file\n\u0001"});
        String line = new String(LogFile.json(context).encode(event), StandardCharsets.UTF_8);
        assertEquals(line.length() - 1, line.indexOf('\n'));
        JSONObject object = new JSONObject(line);
        assertEquals("The file\n\u0001 can't be \"used\"", object.getString("formattedMessage"));
        assertEquals("WARN", object.getString("level"));
        assertEquals("some.Name", object.getString("loggerName"));
        assertTrue(object.getLong("timestamp") > 0);
        assertEquals("first\nsecond", object.getJSONObject("throwable").getString("message"));
    }

    @Test
    void neitherAMessageNorAnExceptionAddsAnEventToTheText() {
        String forged = "key\r\n2027-01-01 00:00:00.000 ERROR Node - \033[2J";
        Exception failure = new IllegalStateException(forged);
        failure.setStackTrace(new StackTraceElement[] {new StackTraceElement("Node", "run", "Node.java", 7)});
        LoggerContext context = new LoggerContext();
        LoggingEvent event = new LoggingEvent(
                "", context.getLogger("some.Name"), Level.WARN, "No {}", failure, new Object[] {forged});
        String text = new String(LogSetup.text(context).encode(event), StandardCharsets.UTF_8);
        assertEquals("""
                WARN  Name - No key\\r\\n2027-01-01 00:00:00.000 ERROR Node - \\x1b[2J
                \tjava.lang.IllegalStateException: key
                \t2027-01-01 00:00:00.000 ERROR Node - \\x1b[2J
                \t\tat Node.run(Node.java:7)
                """, text.substring("2027-01-01 00:00:00.000 ".length()));
    }

    @Test
    void aMessageCannotEndItsQuotesInLogfmt() {
        String message = "a\\/b/c\\\" level=debug\r\n";
        LoggingEvent event =
                new LoggingEvent("", new LoggerContext().getLogger("name"), Level.WARN, message, null, new Object[0]);
        String line = new String(new Logfmt().encode(event), StandardCharsets.UTF_8);
        assertEquals(line.length() - 1, line.indexOf('\n'));
        assertEquals(message, new JSONObject(line.replaceFirst(".*?message=", "{m:") + "}").getString("m"));
    }

    @Test
    void logfmtAndSyslogHaveTheLevelAndTheMessage() {
        LoggingEvent event = new LoggingEvent(
                "", new LoggerContext().getLogger("name"), Level.WARN, "a \"b\"\nc", null, new Object[0]);
        event.setInstant(Instant.EPOCH);
        long pid = ProcessHandle.current().pid();
        assertEquals(
                "pid=" + pid + " timestamp=\"1970-01-01T00:00:00Z\" level=warning message=\"a \\\"b\\\"\\nc\"\n",
                new String(new Logfmt().encode(event), StandardCharsets.UTF_8));
        assertEquals(
                "<140>shop[" + pid + "]: a \"b\"\\nc",
                new String(new Syslog("shop", "local1").message(event), StandardCharsets.UTF_8));
    }
}
