package dev.rondo.server.config;

import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.file.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Secrets that are kept outside the configuration, because others may read the configuration or see it in the process
 * list. Each comes from a file that contains nothing else, or from the environment. CONFIG REWRITE does not write them,
 * and leaves existing lines of the same directives unchanged. Used by one thread until the node serves.
 */
public final class Secrets {
    /** A directive with a secret value, and the directive that names a file with this secret. */
    private record Secret(Directive<String> value, Directive<String> file) {}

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

    /** Reads the secrets from environment variables. They override values that were set before. */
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
                Directive<String> given = value != null ? secret.value : secret.file;
                take(given, text);
                outside.addAll(List.of(secret.value, secret.file));
            }
        }
    }

    /** Refuses an empty variable. It is probably a mistake in a script, and would leave the node open. */
    private void take(Directive<String> directive, String value) throws ConfigException {
        if (value.isEmpty()) {
            throw new ConfigException(variable(directive) + " is empty; give it a value, or do not set it");
        }
        config.set(directive.name(), value);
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
            String file = config.get(secret.file);
            if (!file.isEmpty()) {
                config.correct(secret.value, read(secret.file, file));
                outside.add(secret.value);
            }
        }
    }

    /** Reads {@code requirepass-file} again, and returns the password. Any thread may call it. */
    public String reloadPassword() throws ConfigException {
        String password = read(Config.REQUIRE_PASS_FILE, config.get(Config.REQUIRE_PASS_FILE));
        config.correct(Config.REQUIRE_PASS, password);
        return password;
    }

    private String read(Directive<String> directive, String file) throws ConfigException {
        Path path = config.dir().resolve(file);
        String text;
        try {
            text = new String(SecretFile.read(path), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new ConfigException(directive.name() + ": " + path + " can't be read: " + FileErrors.reason(e));
        }
        List<String> lines = text.lines().toList();
        if (lines.size() != 1 || lines.get(0).isEmpty()) {
            throw new ConfigException(directive.name() + ": " + path + " must hold one line, the secret alone");
        }
        return lines.get(0);
    }
}
