package dev.rondo.server.cli.support;

import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Utf8;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The arguments and variables of this process, with one char for each byte. The JVM has decoded them by the locale, and
 * has put U+FFFD for each byte that does not fit. Only the kernel still has those bytes.
 */
public final class ProcessInput {
    private static final char LOST = '\ufffd';
    private static final String ADVICE = " can't be read exactly in this locale; use UTF-8, and set LC_ALL=C.UTF-8";

    private ProcessInput() {}

    /** The arguments of {@code main}, with a character for each of their bytes. */
    public static List<String> arguments(String[] decoded) throws ConfigException {
        if (Stream.of(decoded).allMatch(ProcessInput::isWhole)) {
            return Stream.of(decoded).map(ProcessInput::encode).toList();
        }
        String what = "an argument";
        List<String> all = ofKernel("cmdline", what);
        List<String> own = all.subList(Math.max(0, all.size() - decoded.length), all.size());
        if (!own.stream().map(ProcessInput::decode).toList().equals(List.of(decoded))) {
            throw new ConfigException(what + ADVICE); // java has taken them from a file
        }
        return own;
    }

    /** Those of the variables that are set. */
    public static Map<String, String> variables(List<String> names) throws ConfigException {
        Map<String, String> values = new HashMap<>();
        for (String name : names) {
            String decoded = System.getenv(name);
            if (decoded != null) {
                values.put(name, isWhole(decoded) ? encode(decoded) : variableOfKernel(name));
            }
        }
        return values;
    }

    private static String variableOfKernel(String name) throws ConfigException {
        return ofKernel("environ", name).stream()
                .filter(entry -> entry.startsWith(name + "="))
                .findFirst()
                .orElseThrow(() -> new ConfigException(name + ADVICE))
                .substring(name.length() + 1);
    }

    /** The JVM would resolve relative paths against a folder with another name, and would create that folder. */
    public static void checkWorkingDirectory() throws ConfigException {
        if (!isWhole(System.getProperty("user.dir"))) {
            throw new ConfigException("the name of the working directory" + ADVICE);
        }
    }

    private static boolean isWhole(String decoded) {
        return decoded.indexOf(LOST) < 0;
    }

    private static String encode(String decoded) {
        return Ascii.string(decoded.getBytes(Utf8.OF_LOCALE));
    }

    private static String decode(String bytes) {
        return new String(Ascii.bytes(bytes), Utf8.OF_LOCALE);
    }

    /** The entries of a file in /proc/self. Each ends with a zero byte. */
    private static List<String> ofKernel(String file, String what) throws ConfigException {
        try {
            String[] entries = Ascii.string(Files.readAllBytes(Path.of("/proc/self", file)))
                    .split("\0", -1);
            return List.of(entries).subList(0, entries.length - 1);
        } catch (IOException e) {
            throw new ConfigException(what + ADVICE);
        }
    }
}
