package dev.rondo.server.docs;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Writes the reference of commands from the reply to COMMAND DOCS. */
final class CommandsPage {
    private static final String INTRODUCTION = """
            # Commands

            These are the commands and options that a node knows. They work [as in Redis](https://redis.io/commands/),
            with [some differences](differences.md). In redis-cli, `HELP name` describes a command.
            `[a]` is optional, `a|b` is a choice, and `a...` can be repeated.
            Another page has the [scope of each command at a gateway](scopes.md).
            """;

    private final Map<String, Set<String>> syntaxByGroup = new TreeMap<>();
    private final Map<String, Set<String>> refusedByReason = new TreeMap<>();

    private CommandsPage() {}

    static String render(Map<?, ?> commands) {
        CommandsPage page = new CommandsPage();
        page.addAll(commands);
        StringBuilder text = new StringBuilder(INTRODUCTION);
        page.syntaxByGroup.forEach(
                (group, lines) -> text.append("\n## " + group + "\n\n```\n" + String.join("\n", lines) + "\n```\n"));
        text.append("\n## Refused commands\n\n| command | summary |\n|---|---|\n");
        page.refusedByReason.forEach(
                (reason, names) -> text.append("| " + String.join(", ", names) + " | " + reason + " |\n"));
        return text.toString();
    }

    private void addAll(Map<?, ?> commands) {
        commands.forEach(
                (name, docs) -> add(name.toString().replace('|', ' ').toUpperCase(Locale.ROOT), (Map<?, ?>) docs));
    }

    private void add(String name, Map<?, ?> docs) {
        if (docs.get("subcommands") instanceof Map<?, ?> subcommands) {
            addAll(subcommands);
        } else if (docs.get("summary") instanceof String summary && summary.startsWith("Is refused")) {
            refusedByReason.computeIfAbsent(summary, reason -> new TreeSet<>()).add(name);
        } else if (!name.endsWith(" HELP")) {
            String title = docs.get("group") + (docs.get("module") instanceof String module ? " " + module : "");
            syntaxByGroup
                    .computeIfAbsent(title, group -> new TreeSet<>())
                    .add((name + " " + arguments(docs, " ")).strip());
        }
    }

    private static String arguments(Map<?, ?> parent, String separator) {
        return list(parent, "arguments").stream()
                .map(each -> syntax((Map<?, ?>) each))
                .collect(joining(separator));
    }

    private static String syntax(Map<?, ?> argument) {
        List<?> flags = list(argument, "flags");
        String token = argument.get("token") instanceof String word ? (word.isEmpty() ? "\"\"" : word) + " " : "";
        boolean fillsBrackets = token.isEmpty() && flags.equals(List.of("optional"));
        String value = switch ((String) argument.get("type")) {
            case "pure-token" -> "";
            case "oneof" -> fillsBrackets ? arguments(argument, "|") : "<" + arguments(argument, "|") + ">";
            case "block" -> arguments(argument, " ");
            default -> (String) argument.get("display_text");
        };
        String text = flags.contains("multiple_token")
                ? repeated(token + value)
                : (token + (flags.contains("multiple") ? repeated(value) : value)).strip();
        return flags.contains("optional") ? "[" + text + "]" : text;
    }

    private static String repeated(String text) {
        return text.contains(" ") ? "(" + text + ")..." : text + "...";
    }

    private static List<?> list(Map<?, ?> map, String field) {
        return map.get(field) instanceof List<?> list ? list : List.of();
    }
}
