package dev.rondo.server.modules.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.CommandTester;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;

/** Runs the cases of forms.txt, and the session of the reference page. */
class JsonFormsTest {
    private static final Pattern WORD = Pattern.compile("`[^`]*`|\\S+");
    private static final CommandTester TESTER = new CommandTester(JsonType.JSON);

    private static String forms() throws IOException {
        try (InputStream in = JsonFormsTest.class.getResourceAsStream("forms.txt")) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @TestFactory
    Stream<DynamicTest> eachFormHasItsReplyInBothProtocols() throws IOException {
        return Stream.of(forms().split("\n# "))
                .skip(1)
                .map(text -> text.lines().toList())
                .map(lines -> DynamicTest.dynamicTest(lines.get(0), () -> {
                    play(lines, false);
                    play(lines, true);
                }));
    }

    private static void play(List<String> lines, boolean isResp3) {
        TESTER.run("JSON.DEL k");
        TESTER.run("JSON.DEL j");
        TESTER.resp3(isResp3);
        assertAll(lines.stream()
                .skip(1)
                .map(line -> line.split(" => "))
                .<Executable>map(
                        parts -> () -> assertEquals(parts[isResp3 ? parts.length - 1 : 1], run(parts[0]), parts[0])));
    }

    private static String run(String command) {
        return TESTER.call(WORD.matcher(command)
                .results()
                .map(word -> word.group().replace("`", ""))
                .toArray(String[]::new));
    }

    @Test
    void everyCommandHasACase() throws IOException {
        String forms = forms().toLowerCase(Locale.ROOT);
        JsonType.JSON.commands().forEach(spec -> assertTrue(forms.contains(spec.name() + " "), spec.name()));
    }

    @Test
    void theSessionOfTheReferencePageRuns() throws IOException {
        String[] steps = Files.readString(Path.of("../docs/reference/json.md")).split("\n> ");
        assertTrue(steps.length > 1);
        TESTER.resp3(false);
        Stream.of(steps)
                .skip(1)
                .map(step -> step.split("\n"))
                .forEach(lines ->
                        assertEquals(lines[1], run(lines[0].replace('\'', '`')).replaceAll("^\\+|'", "")));
    }
}
