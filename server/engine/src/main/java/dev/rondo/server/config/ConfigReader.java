package dev.rondo.server.config;

import dev.rondo.server.file.FileErrors;
import dev.rondo.server.file.TextFile;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration of a node at start: first files in the format of redis.conf, then command line options, which
 * override them. It collects all errors, so that the user sees them at once. A valid option also removes the errors
 * that files had for the same directive. Used by one thread.
 *
 * <p>An error names the line and its directive, but never repeats the line. After a typo, any word may be a password.
 */
public final class ConfigReader {
    /** Maximum depth of includes, since files may include one another endlessly. */
    private static final int MAX_INCLUDED = 16;
    /** Directives of redis-server that Rondo refuses, with the reasons. */
    private static final Map<String, String> REFUSED = Map.of(
            "sentinel",
            "a Rondo cluster replaces dead nodes by itself; leave it out, and name other nodes with join"
                    + " (for clients of Sentinel, see sentinel-port)");

    private record Problem(@Nullable Directive<?> directive, String sentence) {}

    private final Config config;
    private final WorkingFolder folder;
    private final List<Problem> problems = new ArrayList<>();

    public ConfigReader(Config config) {
        this(config, Path.of(""));
    }

    ConfigReader(Config config, Path workingDirectory) {
        this.config = config;
        this.folder = new WorkingFolder(workingDirectory);
    }

    /**
     * Reads the configuration of a node. All words have one char for each byte.
     *
     * @param commandLine as that of redis-server: a file, and directives as options with their values
     * @param environment may have the {@linkplain Secrets#variables variables with secrets}
     */
    public static Config read(List<String> commandLine, Map<String, String> environment) throws ConfigException {
        ConfigReader reader = new ConfigReader(new Config());
        ServerArguments arguments = ServerArguments.parse(commandLine);
        Path file = arguments.file();
        if (file != null) {
            reader.file(file);
        }
        reader.environment(environment);
        arguments.options().forEach(reader::option);
        return reader.finish();
    }

    /** Reads a file. CONFIG REWRITE will write to this file. */
    public ConfigReader file(Path file) {
        config.file(file.toAbsolutePath());
        read(file, 0);
        return this;
    }

    /** Reads lines as if they came from a file in UTF-8. They can't include files. */
    public ConfigReader lines(String origin, List<String> lines) {
        try {
            follow(origin, Ascii.string(Utf8.encode(String.join("\n", lines))), MAX_INCLUDED);
        } catch (ConfigException e) {
            problems.add(new Problem(null, origin + ": " + e.getMessage()));
        }
        return this;
    }

    /** Reads secrets from environment variables, with one char for each byte. They override those of files. */
    public ConfigReader environment(Map<String, String> variables) {
        try {
            config.secrets().environment(variables);
        } catch (ConfigException e) {
            problems.add(new Problem(null, e.getMessage()));
        }
        return this;
    }

    /** Sets a directive as a command line option does. */
    public ConfigReader option(String name, String value) {
        try {
            option(new ConfigLine(name.toLowerCase(Locale.ROOT), List.of(Utf8.encode(value))));
        } catch (ConfigException e) {
            refuseOption(name, e);
        }
        return this;
    }

    private void option(ConfigLine option) {
        Directive<?> directive = Config.find(option.name());
        try {
            if (option.words().isEmpty() && ConfigLine.isKnown(option.name())) {
                throw new ConfigException("a value is missing");
            }
            take(option, 0);
            if (directive == Config.DIR) {
                config.correct(
                        Config.DIR, folder.replace(config.get(Config.DIR)).toString());
            }
            problems.removeIf(problem -> problem.directive != null && problem.directive == directive);
        } catch (ConfigException e) {
            refuseOption(option.name(), e);
        }
    }

    private void refuseOption(String name, ConfigException e) {
        problems.add(new Problem(Config.find(name), "--" + Secrets.shownName(name) + ": " + e.getMessage()));
    }

    /**
     * Called when everything has been read.
     *
     * @throws ConfigException with a sentence for each problem
     */
    public Config finish() throws ConfigException {
        List<String> sentences = problems.stream().map(Problem::sentence).toList();
        if (sentences.size() > 1) {
            throw new ConfigException(
                    sentences.size() + " directives can't be followed:\n  " + String.join("\n  ", sentences));
        }
        if (!sentences.isEmpty()) {
            throw new ConfigException(sentences.get(0));
        }
        return config;
    }

    private void read(Path file, int depth) {
        String name = file.toAbsolutePath().toString();
        try {
            follow(name, TextFile.read(file), depth);
        } catch (IOException e) {
            String shown = Secrets.cutAtValue(name); // it may be an option that has lost its dashes
            problems.add(
                    new Problem(null, "the configuration file " + shown + " can't be read: " + FileErrors.reason(e)));
        }
    }

    private void follow(String origin, String text, int depth) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            ConfigLine line = ConfigLine.EMPTY;
            try {
                line = ConfigLine.parse(lines.get(i));
                if (!line.isEmpty()) {
                    take(line, depth);
                }
                if (line.name().equals(Config.DIR.name())) {
                    config.correct(
                            Config.DIR, folder.change(config.get(Config.DIR)).toString());
                }
            } catch (ConfigException e) {
                // A word alone on its line may be the value of the line before.
                boolean hasName =
                        ConfigLine.isKnown(line.name()) || !line.words().isEmpty();
                problems.add(new Problem(
                        Config.find(line.name()),
                        origin + ", line " + (i + 1) + ": " + (hasName ? Secrets.shownName(line.name()) + ": " : "")
                                + e.getMessage()));
            }
        }
    }

    private void take(ConfigLine line, int depth) throws ConfigException {
        String name = line.name();
        if (!ConfigLine.isKnown(name)) {
            throw new ConfigException(REFUSED.getOrDefault(name, Config.NO_SUCH_DIRECTIVE));
        }
        Directive<?> directive = Config.find(name);
        boolean takesOneWord = directive == null ? name.equals(ConfigLine.INCLUDE) : !directive.takesSeveralWords();
        if (line.words().isEmpty() || takesOneWord && line.words().size() > 1) {
            throw new ConfigException("wrong number of arguments");
        }
        switch (name) {
            case ConfigLine.INCLUDE -> include(Utf8.checkedPath(Utf8.decode(line.value())), depth);
            case UserLines.NAME -> config.users().add(line.words());
            default -> config.set(name, line.value());
        }
    }

    private void include(String path, int depth) throws ConfigException {
        if (depth == MAX_INCLUDED) {
            throw new ConfigException("more than " + MAX_INCLUDED + " files include one another");
        }
        List<Path> files = folder.included(path);
        if (files.isEmpty()) {
            config.effectless().add("include " + path + " (no file matches)");
        }
        files.forEach(file -> read(file, depth + 1));
    }
}
