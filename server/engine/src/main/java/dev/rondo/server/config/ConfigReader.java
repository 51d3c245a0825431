package dev.rondo.server.config;

import dev.rondo.server.file.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration of a node at start: first files in the format of redis.conf, then command line options, which
 * override them. It collects all errors, so that the user sees them at once. A valid option also removes the errors
 * that files had for the same directive. Used by one thread.
 */
public final class ConfigReader {
    /** Maximum depth of includes, since files may include one another endlessly. */
    private static final int MAX_INCLUDED = 16;
    /** Directives of earlier versions of Redis and Valkey, which are accepted and ignored. */
    private static final Set<String> FORMER = Set.of(
            "list-max-ziplist-entries",
            "list-max-ziplist-value",
            "lua-replicate-commands",
            "gopher-enabled",
            "events-per-io-thread");
    /** Directives of redis-server that Rondo refuses, with the reasons. */
    private static final Map<String, String> REFUSED = Map.of(
            "sentinel",
            "a Rondo cluster replaces dead nodes by itself; leave it out, and name other nodes with join"
                    + " (for clients of Sentinel, see sentinel-port)");

    private record Problem(@Nullable Directive<?> directive, String sentence) {}

    private final Config config;
    private final List<Problem> problems = new ArrayList<>();

    public ConfigReader(Config config) {
        this.config = config;
    }

    /** Reads a file. CONFIG REWRITE will write to this file. */
    public ConfigReader file(Path file) {
        Path absolute = file.toAbsolutePath();
        config.file(absolute);
        read(absolute, 0);
        return this;
    }

    /** Reads lines as if they came from a file. They can't include files. */
    public ConfigReader lines(String origin, List<String> lines) {
        follow(origin, lines, MAX_INCLUDED);
        return this;
    }

    /** Reads secrets from environment variables. They override those of files. */
    public ConfigReader environment(Map<String, String> variables) {
        try {
            config.secrets().environment(variables);
        } catch (ConfigException e) {
            problems.add(new Problem(null, e.getMessage()));
        }
        return this;
    }

    /**
     * Reads the configuration of a node.
     *
     * @param commandLine as that of redis-server: a file, and directives as options with their values
     * @param environment may have secrets
     */
    public static Config read(List<String> commandLine, Map<String, String> environment) throws ConfigException {
        ConfigReader reader = new ConfigReader(new Config());
        List<List<String>> options = new ArrayList<>();
        for (int i = 0; i < commandLine.size(); ) {
            int end = endOfOption(commandLine, i);
            options.add(commandLine.subList(i, end));
            i = end;
        }
        List<String> files = options.stream()
                .map(words -> words.get(0))
                .filter(word -> !isOption(word))
                .toList();
        if (files.size() > 1) {
            throw new ConfigException(
                    "there can be only one configuration file, not both " + files.get(0) + " and " + files.get(1));
        }
        files.forEach(file -> reader.file(Path.of(file)));
        reader.environment(environment);
        options.stream().filter(words -> isOption(words.get(0))).forEach(reader::option);
        return reader.finish();
    }

    private static boolean isOption(String word) {
        return word.startsWith("--");
    }

    /** Whether the word is an option for a directive, such as "--port" or "--port=7001". */
    private static boolean isDirective(String word) {
        return isOption(word) && Config.find(word.substring(2).split("=", 2)[0]) != null;
    }

    /**
     * The index after the values of the option that starts at {@code from}. Only the first value may begin with "--",
     * as a password can. A typo in the next option could otherwise pass for another value.
     */
    private static int endOfOption(List<String> words, int from) {
        int end = from + 1;
        String name = words.get(from);
        if (!isOption(name) || name.contains("=") || end == words.size() || isDirective(words.get(end))) {
            return end;
        }
        end++;
        Directive<?> directive = Config.find(name.substring(2));
        if (name.equalsIgnoreCase("--" + RenameLines.NAME) || directive != null && directive.takesSeveralWords()) {
            while (end < words.size() && !isOption(words.get(end))) {
                end++;
            }
        }
        return end;
    }

    /** Sets a directive from "--name value..." or "--name=value". */
    private void option(List<String> words) {
        String name = words.get(0).substring(2);
        int equals = name.indexOf('=');
        if (equals > 0) {
            option(name.substring(0, equals), name.substring(equals + 1));
        } else if (words.size() == 1 && Config.find(name) != null) {
            problems.add(new Problem(null, "--" + name + ": a value is missing"));
        } else {
            option(name, String.join(" ", words.subList(1, words.size())));
        }
    }

    /** Sets a directive from a command line option. */
    public ConfigReader option(String name, String value) {
        Directive<?> directive = Config.find(name);
        try {
            config.set(name, value);
            problems.removeIf(problem -> problem.directive != null && problem.directive == directive);
        } catch (ConfigException e) {
            problems.add(new Problem(directive, "--" + name + ": " + e.getMessage()));
        }
        return this;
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
        List<String> lines;
        try {
            lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            problems.add(
                    new Problem(null, "the configuration file " + file + " can't be read: " + FileErrors.reason(e)));
            return;
        }
        follow(file.toString(), lines, depth);
    }

    private void follow(String origin, List<String> lines, int depth) {
        for (int i = 0; i < lines.size(); i++) {
            Directive<?> directive = null;
            try {
                ConfigLine line = ConfigLine.parse(lines.get(i));
                directive = Config.find(line.name());
                if (line.name().equals("include")) {
                    include(line, depth);
                } else if (!line.isEmpty()) {
                    take(line, directive);
                }
            } catch (ConfigException e) {
                problems.add(new Problem(
                        directive,
                        origin + ", line " + (i + 1) + ": " + shown(lines.get(i), directive) + ": " + e.getMessage()));
            }
        }
    }

    /** The line for an error message, without anything that may be a secret. */
    private static String shown(String line, @Nullable Directive<?> directive) {
        String[] words = line.strip().split("\\s+", 3);
        if (directive != null && directive.isSecret() && words.length > 1) {
            return words[0] + " ...";
        }
        boolean hasSecrets = words[0].equalsIgnoreCase("user") || words[0].equalsIgnoreCase(RenameLines.NAME);
        return hasSecrets && words.length > 2 ? words[0] + " " + words[1] + " ..." : line.strip();
    }

    private void take(ConfigLine line, @Nullable Directive<?> directive) throws ConfigException {
        String refusal = REFUSED.get(line.name());
        if (refusal != null) {
            throw new ConfigException(refusal);
        }
        if (line.words().isEmpty()
                || directive != null
                        && !directive.takesSeveralWords()
                        && line.words().size() > 1) {
            throw new ConfigException("wrong number of arguments");
        }
        if (line.name().equals("user")) {
            config.users().add(line.words());
        } else if (!FORMER.contains(line.name())) {
            config.set(line.name(), String.join(" ", line.texts()));
        }
    }

    /** As in Redis, the last part of the path may be a pattern. A pattern without a match includes nothing. */
    private void include(ConfigLine line, int depth) throws ConfigException {
        if (line.words().size() != 1) {
            throw new ConfigException("wrong number of arguments");
        }
        if (depth == MAX_INCLUDED) {
            throw new ConfigException("more than " + MAX_INCLUDED + " files include one another");
        }
        Path file = Path.of(line.texts().get(0)).toAbsolutePath();
        String name = String.valueOf(file.getFileName());
        if (name.chars().noneMatch(c -> "*?[".indexOf(c) >= 0)) {
            read(file, depth + 1);
            return;
        }
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> matching = Files.newDirectoryStream(file.getParent(), name)) {
            matching.forEach(files::add);
        } catch (IOException e) {
            return;
        }
        files.stream().sorted().forEach(each -> read(each, depth + 1));
    }
}
