package dev.rondo.server.cli;

import dev.rondo.server.cli.support.PasswordOption;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Secrets;
import dev.rondo.server.config.Utf8;
import dev.rondo.server.resp.Ascii;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses the command line of a tool. Unlike those of picocli, its errors repeat no word that may be a password. */
final class ToolArguments {
    /** The labels of values that may be any text. */
    private static final Set<String> ANY_TEXT = Set.of(PasswordOption.LABEL, "NAME", "PATTERN");

    private static final Set<String> ADDRESSES = Set.of("HOST:PORT", "NODE");
    private static final Pattern URL_WITH_LOGIN = Pattern.compile("(?s)\\w+://([^/@]*:.*|[^/]*)@.*");

    private ToolArguments() {}

    /** @param words with one char for each byte */
    static ParseResult parse(CommandLine line, List<String> words) {
        line.setExpandAtFiles(false); // a password may begin with "@"
        line.registerConverter(Path.class, ToolArguments::path);
        String[] texts = new String[words.size()];
        for (int i = 0; i < texts.length; i++) {
            try {
                texts[i] = Utf8.decode(Ascii.bytes(words.get(i)));
            } catch (ConfigException e) {
                throw new ParameterException(line, "argument " + (i + 1) + " must be text in UTF-8");
            }
        }
        try {
            ParseResult result = line.parseArgs(texts);
            refuseLogins(result);
            return result;
        } catch (UnmatchedArgumentException e) {
            throw new ParameterException(
                    e.getCommandLine(),
                    unexpected(List.of(texts), e.getUnmatched().getFirst()));
        } catch (MissingParameterException e) {
            throw new ParameterException(
                    e.getCommandLine(), String.valueOf(e.getMessage()).replaceFirst("(?s) but found .*", ""));
        }
    }

    private static Path path(String text) {
        try {
            return Path.of(Utf8.checkedPath(text));
        } catch (ConfigException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** A word behind an option may be the rest of its value. */
    private static String unexpected(List<String> words, String word) {
        if (word.startsWith("--")) {
            return "unknown option " + Secrets.shownName(word).replaceFirst("(?<=password).+", "...");
        }
        if (word.startsWith("-") && word.length() > 1) {
            return "unknown option " + word.substring(0, 2);
        }
        int at = words.lastIndexOf(word);
        boolean followsOption = words.stream().limit(Math.max(0, at)).anyMatch(each -> each.startsWith("-"));
        return "argument " + (at + 1) + " is not expected" + (followsOption ? "" : ": " + Secrets.shownName(word));
    }

    /** Later errors name addresses and files. */
    private static void refuseLogins(ParseResult result) {
        for (ArgSpec argument : result.matchedArgs()) {
            String label = argument.paramLabel();
            for (String value : argument.originalStringValues()) {
                if (ADDRESSES.contains(label)
                        ? value.contains("@")
                        : !ANY_TEXT.contains(label)
                                && URL_WITH_LOGIN.matcher(value).matches()) {
                    throw new ParameterException(
                            result.commandSpec().commandLine(),
                            label + " can't contain a user or a password; they have options or variables of their own");
                }
            }
        }
        result.subcommands().forEach(ToolArguments::refuseLogins);
    }
}
