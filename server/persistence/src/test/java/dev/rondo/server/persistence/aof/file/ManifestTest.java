package dev.rondo.server.persistence.aof.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.persistence.aof.file.Manifest.Part;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManifestTest {
    private static final String REDIS = """
            file appendonly.aof.2.base.rdb seq 2 type b
            file appendonly.aof.1.base.rdb seq 1 type h
            file appendonly.aof.4.incr.aof seq 4 type i
            file appendonly.aof.5.incr.aof seq 5 type i
            """;

    private static Manifest parse(String text) throws CorruptAofException {
        return Manifest.parse(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(Manifest manifest) {
        return new String(manifest.toBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void theTextOfRedisSurvives() throws CorruptAofException {
        Manifest manifest = parse(REDIS);
        assertEquals(new Part("appendonly.aof.2.base.rdb", 2), manifest.base());
        assertEquals(List.of(new Part("appendonly.aof.1.base.rdb", 1)), manifest.history());
        assertEquals(2, manifest.increments().size());
        assertEquals(REDIS, text(manifest));
    }

    @Test
    void commentsNewKeysAndOtherOrdersAreAccepted() throws CorruptAofException {
        String text = "# comment\n  SEQ 3 type incr startoffset 7 \"File\" 'a b' \r\n";
        assertEquals(List.of(new Part("a b", 3)), parse(text).increments());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a\"b", "tab\there", "\u0007\b\n\r", "größe", "it's", "#"})
    void namesOfAllKindsSurvive(String name) throws CorruptAofException {
        Manifest manifest = Manifest.EMPTY.withIncrement(new Part(name, 1));
        assertEquals(manifest, Manifest.parse(manifest.toBytes()));
    }

    @Test
    void namesAreQuotedAsInRedis() {
        Manifest manifest = Manifest.EMPTY.withIncrement(new Part("a \"é\n", 1));
        assertEquals("file \"a \\\"\\xc3\\xa9\\n\" seq 1 type i\n", text(manifest));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            file a seq 1                  | form
            file a seq 1 type             | form
            file 'a seq 1 type i          | form
            ''                            | form
            file a seq 0 type i           | no valid sequence
            file a seq x type i           | no valid sequence
            file a seq 1 kind i           | no type
            file ../a seq 1 type i        | path
            file a seq 1 type x           | unknown type
            file a seq 2 type i           | does not increase
            file a seq 1 type b           | second base
            """)
    void errorsNameTheLine(String line, String reason) {
        String text = "file base seq 1 type b\n# comment\nfile x seq 2 type i\n" + line + "\n";
        CorruptAofException e = assertThrows(CorruptAofException.class, () -> parse(text));
        assertTrue(e.getMessage().startsWith("Line 4 of the manifest "), e.getMessage());
        assertTrue(e.getMessage().contains(reason), e.getMessage());
    }

    @Test
    void linesHaveTheLimitOfRedis() throws CorruptAofException {
        String rest = " seq 1 type i\n";
        String name = "x".repeat(Manifest.MAX_LINE_BYTES - "file ".length() - rest.length());
        assertEquals(1, parse("file " + name + rest).increments().size());
        assertThrows(CorruptAofException.class, () -> parse("file x" + name + rest));
        assertThrows(CorruptAofException.class, () -> parse("file x seq 1 type i"));
        assertThrows(CorruptAofException.class, () -> parse(""));
    }

    @Test
    void aNewBaseReplacesTheFilesBeforeIt() throws CorruptAofException {
        Manifest manifest = parse(REDIS);
        Part base = manifest.nextBase("appendonly.aof");
        assertEquals(new Part("appendonly.aof.3.base.rdb", 3), base);
        assertEquals(new Part("appendonly.aof.6.incr.aof", 6), manifest.nextIncrement("appendonly.aof"));
        String expected = """
            file appendonly.aof.3.base.rdb seq 3 type b
            file appendonly.aof.1.base.rdb seq 1 type h
            file appendonly.aof.2.base.rdb seq 2 type h
            file appendonly.aof.4.incr.aof seq 4 type h
            file appendonly.aof.5.incr.aof seq 5 type i
            """;
        assertEquals(expected, text(manifest.withBase(base, 5)));
    }
}
