package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValkeyDifferencesTest {
    private static final String CAUGHT = "local a = select(2, pcall(function() return redis.call('NOSUCH') end))";

    @Test
    void theTesterAllowsExactlyWhatThePageLists() throws IOException {
        String page = Files.readString(RepositoryRoot.find().resolve("server/docs/reference/differences.md"));

        List<String> listed = page.replace("\n  ", " ")
                .lines()
                .dropWhile(line -> !line.equals("## Where Valkey differs"))
                .dropWhile(line -> !line.startsWith("* "))
                .takeWhile(line -> line.startsWith("* "))
                .map(line -> line.substring(2))
                .sorted()
                .toList();

        assertEquals(List.copyOf(ValkeyDifferences.reasons()), listed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis.call('SET', KEYS[1], a)", "#a", "redis.sha1hex(a .. 1)"})
    void aScriptThatHidesTheWordsOfAnErrorIsNotSent(String use) {
        assertTrue(isAvoided(CAUGHT + " return " + use, Model.VALKEY));
        assertFalse(isAvoided(CAUGHT + " return " + use, Model.REDIS));
        assertFalse(isAvoided("local a = 'text' return " + use, Model.VALKEY));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                CAUGHT + " return a",
                "local a = 0 return redis.pcall('SET', KEYS[1], a)",
                "local a = redis.pcall('PING') local b = redis.sha1hex('text') local c = 2 return 1"
            })
    void aScriptThatHidesNoErrorIsSent(String script) {
        assertFalse(isAvoided(script, Model.VALKEY));
    }

    private static boolean isAvoided(String script, Model model) {
        Command eval = new Command(List.of("EVAL", script, "1", "key"), ReplyRule.EXACT);
        return Differences.of(model).reasonToAvoid(eval).isPresent();
    }
}
