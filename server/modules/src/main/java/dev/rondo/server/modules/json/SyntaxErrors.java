package dev.rondo.server.modules.json;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.TokenStreamLocation;

/** Puts Jackson's errors into Redis's words. Jackson has no error codes, so this class looks at its messages. */
final class SyntaxErrors {
    static final String TRAILING = "trailing characters";

    private record Wording(Pattern jackson, String redis) {
        Wording(String jackson, String redis) {
            this(Pattern.compile(jackson), redis);
        }
    }

    /** The first one that fits applies. */
    private static final List<Wording> WORDINGS = List.of(
            new Wording("^Unrecognized token '[tfn]", "expected ident"),
            new Wording("root-level values", TRAILING),
            new Wording("\\('}'.*double-quote|\\(']'.*expected a (valid )?value", "trailing comma"),
            new Wording("double-quote", "key must be a string"),
            new Wording("a colon", "expected `:`"),
            new Wording("Array entries|expected ']'", "expected `,` or `]`"),
            new Wording("Object entries|expected '}'", "expected `,` or `}`"),
            new Wording("unquoted character", "control character (\\u0000-\\u001F) found while parsing a string"),
            new Wording("character escape", "invalid escape"),
            new Wording("plus signs", "expected value"),
            new Wording("numeric value|token '-", "invalid number"),
            new Wording("Number value length", "number out of range"));

    private SyntaxErrors() {}

    static MalformedJsonException of(JacksonException error, JsonParser parser, boolean isAfterRoot) {
        String message = error.getOriginalMessage();
        if (!isAfterRoot && message.startsWith("Unexpected end-of-input")) {
            return atEnd(unfinished(message, parser.streamReadContext()), parser);
        }
        String words = WORDINGS.stream()
                .filter(each -> each.jackson.matcher(message).find())
                .map(Wording::redis)
                .findFirst()
                .orElse("expected value");
        return at(
                isAfterRoot ? TRAILING : words,
                Objects.requireNonNullElse(error.getLocation(), parser.currentLocation()),
                0);
    }

    private static String unfinished(String message, TokenStreamContext context) {
        if (message.contains("close marker")) {
            return context.inArray() ? "a list" : "an object";
        }
        return Stream.of("string", "name", "escape").anyMatch(message::contains) ? "a string" : "a value";
    }

    static MalformedJsonException atEnd(String unfinished, JsonParser parser) {
        return at("EOF while parsing " + unfinished, parser.currentLocation(), -1);
    }

    static MalformedJsonException atToken(String words, JsonParser parser) {
        return at(words, parser.currentTokenLocation(), 0);
    }

    private static MalformedJsonException at(String words, TokenStreamLocation place, int offset) {
        return new MalformedJsonException(
                words + " at line " + place.getLineNr() + " column " + (place.getColumnNr() + offset));
    }
}
