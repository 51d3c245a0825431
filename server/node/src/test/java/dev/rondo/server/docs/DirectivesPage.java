package dev.rondo.server.docs;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.Directive;
import dev.rondo.server.config.Directive.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes the reference of directives from their declarations. The Javadoc of a constant is its description. */
final class DirectivesPage {
    private static final String INTRODUCTION = """
            # Directives

            Each directive has its default in parentheses, unless that is empty. `CONFIG SET` changes a *cluster*
            directive on all nodes, and the cluster keeps the value. The others belong to one node: `CONFIG SET`
            changes a *node* directive until the next restart, and a *start* directive needs a restart.
            [Configuration](../operating/configuration.md) says how to set them.
            """;
    private static final Pattern HEADING_OR_CONSTANT = Pattern.compile("// ---- (?<heading>.+) ----"
            + "|/\\*\\*(?<comment>(?:[^*]|\\*(?!/))++)\\*/\\s+public static final Directive<[^\"]+\"(?<name>[^\"]+)\"");

    private DirectivesPage() {}

    /** Takes the source code of {@link Config}. */
    static String render(String source) {
        List<String> undescribed = new ArrayList<>(Config.directives().stream()
                .filter(Directive::doesSomething)
                .map(Directive::name)
                .toList());
        StringBuilder text = new StringBuilder(INTRODUCTION);
        Matcher found = HEADING_OR_CONSTANT.matcher(source);
        while (!undescribed.isEmpty() && found.find()) {
            String heading = found.group("heading");
            if (heading != null) {
                text.append("\n## " + Character.toUpperCase(heading.charAt(0)) + heading.substring(1) + "\n\n");
            } else {
                Directive<?> directive = Objects.requireNonNull(Config.find(found.group("name")));
                undescribed.remove(directive.name());
                text.append(directive.isHidden() ? "" : item(directive, found.group("comment")));
            }
        }
        assertEquals(List.of(), undescribed, "These directives need a comment in Config");
        return text
                + "\n## Fixed\n\nA node refuses other values, and says what to do instead:\n\n"
                + all(Kind.FIXED, directive -> names(directive) + defaultValue(directive))
                + "\n## Without effect\n\nA node ignores these. It refuses [values that ask for safety](differences.md#configuration):\n\n"
                + all(Kind.WITHOUT_EFFECT, DirectivesPage::names);
    }

    private static String item(Directive<?> directive, String comment) {
        boolean isShared = directive.isOfCluster() || directive == Config.REQUIRE_PASS; // as a part of its user
        String scope = isShared ? ", *cluster*" : directive.isMutable() ? ", *node*" : ", *start*";
        String description = comment.replaceAll("\\s*\n\\s*\\*?\\s*", " ")
                .replaceAll("\\{@code (.*?)}", "`$1`")
                .strip();
        return "* **" + names(directive) + "**" + defaultValue(directive) + scope + ": " + description + "\n";
    }

    private static String all(Kind kind, Function<Directive<?>, String> format) {
        return Config.directives().stream()
                .filter(directive -> directive.kind() == kind && !directive.isHidden())
                .map(format)
                .sorted()
                .collect(joining(",\n", "", ".\n"));
    }

    private static String names(Directive<?> directive) {
        return "`" + String.join("`/`", directive.names()) + "`";
    }

    private static String defaultValue(Directive<?> directive) {
        // CONFIG GET would show the default of dir as an absolute path.
        String text = directive.defaultValue() instanceof String plain ? plain : new Config().text(directive);
        return text.isEmpty() ? "" : " (`" + text + "`)";
    }
}
