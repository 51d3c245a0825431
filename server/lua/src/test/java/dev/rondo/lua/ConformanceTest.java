package dev.rondo.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Results, error words and the order of tables are those of Redis's Lua. */
class ConformanceTest {
    private static final String PACK = "local function pack(...) return {n = select('#', ...), ...} end ";
    private static final String SHOW = " if not f then return 'SYNTAX ' .. e end local r = pack(pcall(f))"
            + " local s = tostring(r[1]) for i = 2, r.n do s = s .. '|' .. tostring(r[i]) end return s";

    /** Looks at which a script changes its thread, at most. */
    private static final int MAX_MOVES = 300;

    private record Snippet(String code, String expected) {
        private String source() {
            return PACK + "local f, e = loadstring(" + quoted(code.replace("\\N", "\n")) + ", '@user_script')" + SHOW;
        }

        private String difference(String result) {
            String actual = result.replace("\n", "\\n").replaceAll("0x[0-9a-f]{6,}", "0xP");
            return actual.equals(expected) ? "" : code + "\n  expected " + expected + "\n  but was  " + actual + "\n";
        }
    }

    private static List<Snippet> snippets() throws IOException {
        try (InputStream in = ConformanceTest.class.getResourceAsStream("conformance.txt")) {
            byte[] bytes = Objects.requireNonNull(in).readAllBytes();
            Iterator<String> lines = new String(bytes, StandardCharsets.ISO_8859_1)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("# "))
                    .iterator();
            List<Snippet> snippets = new ArrayList<>();
            while (lines.hasNext()) {
                snippets.add(new Snippet(lines.next(), lines.next()));
            }
            assertTrue(snippets.size() > 500);
            return snippets;
        }
    }

    @Test
    void snippetsDoWhatRedisMakesOfThem() throws IOException {
        Chunks chunks = new Chunks();
        StringBuilder differences = new StringBuilder();
        for (Snippet snippet : snippets()) {
            differences.append(snippet.difference(chunks.run(snippet.source())));
        }
        assertEquals("", differences.toString());
    }

    /** Every snippet moves to another thread at its first step, at its second one, and so on. */
    @Test
    void aChangeOfThreadsChangesNothing() throws IOException {
        AtomicInteger looksLeft = new AtomicInteger();
        Chunks chunks = moving(looksLeft);
        StringBuilder differences = new StringBuilder();
        int moves = 0;
        for (Snippet snippet : snippets()) {
            String difference = "";
            for (int move = 1; move <= MAX_MOVES && looksLeft.get() <= 0 && difference.isEmpty(); move++) {
                looksLeft.set(move);
                difference = snippet.difference(chunks.run(snippet.source(), true));
                moves++;
            }
            looksLeft.set(0);
            differences.append(difference);
        }
        assertEquals("", differences.toString());
        assertTrue(moves > 10 * MAX_MOVES);
    }

    /**
     * Every snippet is ended at its first step, at its second one, and so on; none catches that, or breaks the machine.
     */
    @Test
    void aScriptCanBeEndedAtEveryStep() throws IOException {
        AtomicInteger looksLeft = new AtomicInteger();
        Chunks chunks = new Chunks((machine, canMove, wantedBytes) -> {
            if (looksLeft.decrementAndGet() == 0) {
                throw LuaError.ending("the end");
            }
            machine.lookSoon();
        });
        List<Snippet> all = snippets();
        all.add(new Snippet("coroutine.wrap(function(...) pcall(function(...) return f(...) end, ...) end)(1, 2)", ""));
        for (Snippet snippet : all) {
            for (int look = 1; look <= MAX_MOVES && looksLeft.get() <= 0; look++) {
                looksLeft.set(look);
                chunks.machine().lookSoon();
                String result = chunks.run(snippet.source());
                assertTrue(looksLeft.get() > 0 || result.startsWith("ERROR the end"), () -> snippet.code + result);
            }
            looksLeft.set(0);
        }
    }

    /** Steps that move when the counter comes to zero. */
    private static Chunks moving(AtomicInteger looksLeft) {
        Chunks chunks = new Chunks((machine, canMove, wantedBytes) -> {
            if (canMove && looksLeft.decrementAndGet() == 0) {
                throw new ThreadSwitchException();
            }
        });
        chunks.machine().stepsBetweenLooks(1);
        return chunks;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "note('a') note('b') note('c')",
                "string.gsub('abc', '%a', note)",
                "string.gsub('abc', '%a', function(x) note(x) end)",
                "string.gsub('abc', '%a', setmetatable({}, {__index = function(t, k) return note(k) end}))",
                "table.foreach({'a', 'b', 'c'}, function(k, v) note(v) end)",
                "for k, v in ipairs({'a', 'b', 'c'}) do pcall(note, v) end",
                "local t = setmetatable({}, {__call = note, __tostring = function() return 'a' end}) t() note('b') note('c')",
                "local f = coroutine.wrap(function(x) while true do note(x) x = coroutine.yield() end end)"
                        + " f('a') f('b') f('c')",
            })
    void whatWasDoneIsNotDoneAgainAfterAChangeOfThreads(String script) {
        AtomicInteger looksLeft = new AtomicInteger();
        Chunks chunks = moving(looksLeft);
        StringBuilder notes = new StringBuilder();
        chunks.add("note", call -> {
            notes.append(call.get(1) instanceof LuaString text ? text : "a");
            return Arguments.nothing();
        });
        for (int move = 1; looksLeft.get() <= 0; move++) {
            looksLeft.set(move);
            notes.setLength(0);
            assertEquals("", chunks.run(script, true));
            assertEquals("abc", notes.toString(), "moved at look " + move);
            if (looksLeft.get() == move) {
                return; // it leaves its thread before the first look
            }
        }
    }

    private static String quoted(String text) {
        return text.chars()
                .mapToObj(c -> c >= ' ' && c < 0x7f && c != '"' && c != '\\'
                        ? String.valueOf((char) c)
                        : String.format("\\%03d", c))
                .collect(Collectors.joining("", "\"", "\""));
    }
}
