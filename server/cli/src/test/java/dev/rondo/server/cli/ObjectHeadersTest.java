package dev.rondo.server.cli;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With compact object headers, the optimizing compiler of Java 25.0.3 zeroes the first bytes of some copies
 * (JDK-8380060). The shipped limits of inlining hide the pattern of this test. Users may edit them, so they are left
 * out.
 */
@Timeout(120)
class ObjectHeadersTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final String COMPACT_HEADERS = "-XX:+UseCompactObjectHeaders";
    private static final String ALL_RIGHT = "wrong strings: 0\n";

    @TempDir
    private Path folder;

    private final List<String> options = new ArrayList<>();

    /** Stands for Rondo in the jar. */
    public static final class HotSubstring {
        private static final int CALLS = 200_000;
        private static final String TEXT = "abcdefghijklmnopqrstuvwx";
        /** The fault needs a constant array that is copied as a whole. */
        private static final byte[] BYTES = TEXT.getBytes(StandardCharsets.US_ASCII);

        private HotSubstring() {}

        public static void main(String[] arguments) {
            int wrong = 0;
            for (int i = 0; i < CALLS; i++) {
                wrong += TEXT.startsWith(cut()) ? 0 : 1;
            }
            System.out.println("wrong strings: " + wrong);
        }

        @SuppressWarnings("deprecation") // the fastest way from Latin-1 bytes to a string
        private static String cut() {
            return new String(BYTES, 0, 0, 24).substring(0, 23);
        }
    }

    @BeforeEach
    void install() throws IOException {
        Files.copy(ROOT.resolve("rondo"), folder.resolve("rondo"), COPY_ATTRIBUTES);
        options.addAll(Files.readAllLines(ROOT.resolve("server/packaging/jvm.options")));
        options.removeIf(line -> line.contains("Inline"));
        options.add("-Xbatch"); // the loop waits for the compiler, however slow the cores are

        // This JVM records no class archive, which would take seconds.
        Path java = Files.createDirectory(folder.resolve("bin")).resolve("java");
        Path real = Path.of(System.getProperty("java.home"), "bin", "java");
        Files.writeString(java, "#!/bin/sh\ncase $* in *AOTCacheOutput*) exit 1 ;; esac\nexec '" + real + "' \"$@\"\n");
        assertTrue(java.toFile().setExecutable(true));

        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, HotSubstring.class.getName());
        String file = HotSubstring.class.getName().replace('.', '/') + ".class";
        try (var jar = new JarOutputStream(Files.newOutputStream(folder.resolve("rondo-server.jar")), manifest);
                InputStream code = HotSubstring.class.getResourceAsStream("/" + file)) {
            jar.putNextEntry(new JarEntry(file));
            code.transferTo(jar);
        }
    }

    @Test
    void aHotSubstringKeepsItsBytesWithTheShippedFlags() throws Exception {
        String output = run(launcher());

        assertTrue(output.endsWith(ALL_RIGHT), output);
        assertEquals(-1, output.indexOf(COMPACT_HEADERS), output);
    }

    @Test
    void compactHeadersInAnEditedFileAreIgnored() throws Exception {
        options.add(COMPACT_HEADERS);

        assertIgnored(run(launcher()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RONDO_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void compactHeadersInAVariableAreIgnored(String variable) throws Exception {
        ProcessBuilder launcher = launcher();
        launcher.environment().put(variable, COMPACT_HEADERS);

        assertIgnored(run(launcher));
    }

    private static void assertIgnored(String output) {
        assertTrue(output.endsWith(ALL_RIGHT), output);
        assertTrue(output.contains("rondo: " + COMPACT_HEADERS + " is ignored"), output);
    }

    private ProcessBuilder launcher() throws IOException {
        Files.write(folder.resolve("jvm.options"), options);
        ProcessBuilder launcher = new ProcessBuilder(folder.resolve("rondo").toString(), "--version");
        launcher.environment().put("JAVA_HOME", folder.toString());
        return launcher.redirectErrorStream(true);
    }

    private static String run(ProcessBuilder launcher) throws IOException, InterruptedException {
        Process process = launcher.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }
}
