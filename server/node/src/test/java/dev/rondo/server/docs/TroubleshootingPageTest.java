package dev.rondo.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** An operator who gets an alert finds its remedy in the manual. */
class TroubleshootingPageTest {
    private static final Pattern ALERT_IN_RULES = Pattern.compile("(?m)^ *- alert: (\\w+)");
    private static final Pattern ALERT_ON_PAGE = Pattern.compile("`(Rondo[A-Z]\\w*)`");

    private static List<String> find(Pattern pattern, String file) throws IOException {
        return pattern.matcher(Files.readString(Repository.ROOT.resolve(file)))
                .results()
                .map(match -> match.group(1))
                .distinct()
                .sorted()
                .toList();
    }

    @Test
    void thePageNamesExactlyTheAlertsOfTheRules() throws IOException {
        List<String> alerts = find(ALERT_IN_RULES, "examples/monitoring/alerts.yml");

        assertFalse(alerts.isEmpty());
        assertEquals(alerts, find(ALERT_ON_PAGE, "server/docs/operating/troubleshooting.md"));
    }
}
