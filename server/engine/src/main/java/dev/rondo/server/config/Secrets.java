package dev.rondo.server.config;

import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.file.FileErrors;
import dev.rondo.server.file.TextFile;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Secrets that are kept outside the configuration, because others may read the configuration or see it in the process
 * list. Each comes from a file that contains nothing else, or from the environment. CONFIG REWRITE does not write them,
 * and leaves existing lines of the same directives unchanged. Used by one thread until the node serves.
 */
public final class Secrets {
    /** A directive with a secret value, and the directive that names a file with this secret. */
    private record Secret(Directive<?> value, Directive<String> file) {}

    private static final List<Secret> ALL = List.of(
            new Secret(Config.REQUIRE_PASS, Config.REQUIRE_PASS_FILE),
            new Secret(Config.SENTINEL_PASSWORD, Config.SENTINEL_PASSWORD_FILE),
            new Secret(Config.CLUSTER_SECRET, Config.CLUSTER_SECRET_FILE),
            new Secret(Config.CLUSTER_OLD_SECRET, Config.CLUSTER_OLD_SECRET_FILE));

    private final Config config;
    private final Set<Directive<?>> outside = ConcurrentHashMap.newKeySet();

    Secrets(Config config) {
        this.config = config;
    }

    /** The environment variable for a directive, such as RONDO_REQUIREPASS for requirepass. */
    static String variable(Directive<?> directive) {
        return "RONDO_" + directive.name().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** The names of all environment variables with secrets. */
    public static List<String> variables() {
        return ALL.stream()
                .flatMap(secret -> Stream.of(variable(secret.value), variable(secret.file)))
                .toList();
    }

    /** The name of a directive or option for an error message. A typo may have joined it with its value. */
    public static String shownName(String name) {
        return cutAtValue(name).replaceFirst("(?s)[^\\w.-].*", "...");
    }

    /** Cuts a text where the value of a secret directive may begin. */
    static String cutAtValue(String text) {
        String names = Config.directives().stream()
                .filter(Directive::isSecret)
                .flatMap(directive -> directive.names().stream())
                .collect(Collectors.joining("|"));
        return text.replaceFirst("(?is)(" + names + ")[^-./].*", "$1...");
    }

    /** Reads the secrets from environment variables, with one char for each byte. They override earlier values. */
    void environment(Map<String, String> variables) throws ConfigException {
        for (Secret secret : ALL) {
            String value = variables.get(variable(secret.value));
            String file = variables.get(variable(secret.file));
            if (value != null && file != null) {
                throw new ConfigException(
                        variable(secret.value) + " and " + variable(secret.file) + " are both set; keep one of them");
            }
            String text = value != null ? value : file;
            if (text != null) {
                Directive<?> given = value != null ? secret.value : secret.file;
                take(given, text);
                outside.addAll(List.of(secret.value, secret.file));
            }
        }
    }

    /** Refuses an empty variable. It is probably a mistake in a script, and would leave the node open. */
    private void take(Directive<?> directive, String value) throws ConfigException {
        if (value.isEmpty()) {
            throw new ConfigException(variable(directive) + " is empty; give it a value, or do not set it");
        }
        try {
            config.set(directive.name(), Ascii.bytes(value));
        } catch (ConfigException e) {
            throw new ConfigException(variable(directive) + ": " + e.getMessage());
        }
    }

    /** Called when the configuration sets a directive. This value overrides an earlier one from outside. */
    void settled(Directive<?> directive) {
        for (Secret secret : ALL) {
            if (directive == secret.value || directive == secret.file) {
                outside.removeAll(List.of(secret.value, secret.file));
                if (directive == secret.value) {
                    config.correct(secret.file, "");
                }
            }
        }
    }

    /** Whether the value comes from outside the configuration, so that the configuration file must not contain it. */
    public boolean isOutside(Directive<?> directive) {
        return outside.contains(directive);
    }

    /**
     * Reads the files with secrets at start.
     *
     * @throws ConfigException with a sentence for the user
     */
    public void load() throws ConfigException {
        for (Secret secret : ALL) {
            if (!config.get(secret.file).isEmpty()) {
                load(secret.value, secret.file);
                outside.add(secret.value);
            }
        }
    }

    /** Reads {@code requirepass-file} again, and returns the password. Any thread may call it. */
    public Credential reloadPassword() throws ConfigException {
        return load(Config.REQUIRE_PASS, Config.REQUIRE_PASS_FILE);
    }

    private <T> T load(Directive<T> secret, Directive<String> file) throws ConfigException {
        Path path = config.dir().resolve(config.get(file));
        String origin = file.name() + ": " + path;
        List<String> lines;
        try {
            lines = TextFile.of(SecretFile.read(path))
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
        } catch (IOException e) {
            throw new ConfigException(origin + " can't be read: " + FileErrors.reason(e));
        }
        if (lines.size() != 1) {
            throw new ConfigException(origin + " must hold one line, the secret alone");
        }
        if (lines.getFirst().startsWith(TextFile.BYTE_ORDER_MARK)) { // other readers take it for a part of the secret
            throw new ConfigException(origin + " begins with a byte order mark; save it without one");
        }
        try {
            T value = secret.parser().decode(Ascii.bytes(lines.getFirst()), secret.defaultValue());
            config.correct(secret, value);
            return value;
        } catch (ConfigException e) {
            throw new ConfigException(origin + ": " + e.getMessage());
        }
    }
}
