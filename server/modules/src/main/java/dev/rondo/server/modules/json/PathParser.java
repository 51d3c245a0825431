package dev.rondo.server.modules.json;

import dev.rondo.server.modules.json.Condition.Operand;
import dev.rondo.server.modules.json.JsonPath.Segment;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses Redis's paths, which are older than RFC 9535. Blanks may stand between tokens. A legacy path has no {@code $},
 * and its first dot is optional.
 *
 * <pre>{@code
 * path      = "$" segment*
 * segment   = ("." | "..") (name | "*") | ["." | ".."] "[" selectors "]"
 * selectors = "*" | "?" or | selector ("," selector)*
 * selector  = string | integer | [integer] ":" [integer] [":" [integer]]
 * or        = and ("||" and)*
 * and       = test ("&&" test)*
 * test      = "(" or ")" | operand [("==" | "!=" | "<" | "<=" | ">" | ">=" | "=~") operand]
 * operand   = ("@" | "$") segment* | string | number | "true" | "false" | "null"
 * }</pre>
 */
final class PathParser {
    private static final String NAME_SYMBOLS = "#$%+-/:^_`~";
    private static final int MAX_PARENTHESES = 64;
    /** Each filter can start at the root again, and needs stack for the whole depth of the document. */
    private static final int MAX_FILTER_DEPTH = 4;

    private static final int BYTES_PER_CHAR = 64;
    private static final int MAX_QUOTED_CHARS = 128;

    private final String text; // one char for each byte
    private final Budget budget;
    private int at = 1;
    private int parentheses;
    private int filters;

    private PathParser(String text, Budget budget) {
        this.text = text;
        this.budget = budget;
    }

    static JsonPath parse(byte[] path, Budget budget) throws MalformedJsonException {
        budget.allocate((long) BYTES_PER_CHAR * path.length);
        JsonStrings.decode(path);
        String text = Ascii.string(path);
        if (text.equals(".")) {
            return JsonPath.DEFAULT;
        }
        boolean isLegacy = !(text.equals("$") || text.startsWith("$.") || text.startsWith("$["));
        PathParser parser = new PathParser(isLegacy ? (text.startsWith(".") ? "$" : "$.") + text : text, budget);
        List<Segment> segments = parser.segments();
        parser.require(parser.at == parser.text.length(), "EOI, '.', '['");
        return new JsonPath(segments, isLegacy);
    }

    private List<Segment> segments() throws MalformedJsonException {
        List<Segment> segments = new ArrayList<>();
        while (sees(".") || sees("[")) {
            boolean isRecursive = take("..");
            boolean hasDot = isRecursive || take(".");
            segments.add(new Segment(hasDot && !sees("[") ? List.of(member()) : brackets(), isRecursive));
        }
        return segments;
    }

    private Selector member() throws MalformedJsonException {
        if (take("*")) {
            return Selector.Filter.WILDCARD;
        }
        String name =
                takeWhile(c -> c > Byte.MAX_VALUE || Character.isLetterOrDigit(c) || NAME_SYMBOLS.indexOf(c) >= 0);
        require(!name.isEmpty(), "<string>, '*'");
        return new Selector.Name(Ascii.bytes(name));
    }

    private List<Selector> brackets() throws MalformedJsonException {
        expect("[");
        List<Selector> selectors = new ArrayList<>(1);
        if (take("*")) {
            selectors.add(Selector.Filter.WILDCARD);
        } else if (take("?")) {
            requireShallow(++filters <= MAX_FILTER_DEPTH);
            selectors.add(new Selector.Filter(or()));
            filters--;
        } else {
            do {
                selectors.add(seesString() ? new Selector.Name(string()) : indexOrSlice());
            } while (take(","));
        }
        expect("]");
        return selectors;
    }

    private Selector indexOrSlice() throws MalformedJsonException {
        long start = sees(":") ? 0 : integer();
        if (!take(":")) {
            return new Selector.Index(start);
        }
        long end = sees(":") || sees("]") ? Long.MAX_VALUE : integer();
        long step = take(":") && !sees("]") ? integer() : 1;
        require(step > 0, "<positive number>");
        return new Selector.Slice(start, end, (int) Math.min(step, Integer.MAX_VALUE));
    }

    private Condition or() throws MalformedJsonException {
        List<Condition> parts = new ArrayList<>();
        do {
            parts.add(and());
        } while (take("||"));
        return Condition.anyOf(parts);
    }

    private Condition and() throws MalformedJsonException {
        List<Condition> parts = new ArrayList<>();
        do {
            parts.add(test());
        } while (take("&&"));
        return Condition.allOf(parts);
    }

    private Condition test() throws MalformedJsonException {
        if (take("(")) {
            requireShallow(++parentheses <= MAX_PARENTHESES);
            Condition inner = or();
            parentheses--;
            expect(")");
            return inner;
        }
        Operand left = operand();
        if (take("!=")) {
            return Condition.comparing(left, Condition::areEqual, operand()).negated();
        }
        Condition.Relation relation = relation();
        return relation == null ? Condition.exists(left) : Condition.comparing(left, relation, operand());
    }

    private Condition.@Nullable Relation relation() {
        if (take("==")) {
            return Condition::areEqual;
        } else if (take("=~")) {
            return new RegexRelation();
        } else if (take("<=")) {
            return Condition.ordered(sign -> sign <= 0);
        } else if (take(">=")) {
            return Condition.ordered(sign -> sign >= 0);
        } else if (take("<")) {
            return Condition.ordered(sign -> sign < 0);
        }
        return take(">") ? Condition.ordered(sign -> sign > 0) : null;
    }

    private Operand operand() throws MalformedJsonException {
        boolean isRelative = take("@");
        if (isRelative || take("$")) {
            List<Segment> segments = segments();
            return (current, search) -> search.values(segments, isRelative ? current : search.root());
        }
        List<Object> literal = List.of(seesString() ? string() : literal());
        return (current, search) -> {
            search.budget().spend(1);
            return literal;
        };
    }

    private Object literal() throws MalformedJsonException {
        String word = takeWhile(c -> Character.isLetterOrDigit(c) || "+-.".indexOf(c) >= 0);
        try {
            return new JsonReader(budget, null).read(Ascii.bytes(word), 0);
        } catch (MalformedJsonException e) {
            at -= word.length();
            throw expected("'@', '$', <string>, <number>, true, false, null");
        }
    }

    private long integer() throws MalformedJsonException {
        boolean isNegative = take("-");
        String digits = takeWhile(Character::isDigit);
        require(!digits.isEmpty(), "<number>");
        long size = (long) Double.parseDouble(digits); // saturates
        return isNegative ? -size : size;
    }

    /** A backslash escapes the quote and itself. Any other one stays, for regular expressions. */
    private byte[] string() throws MalformedJsonException {
        char quote = text.charAt(at++);
        StringBuilder content = new StringBuilder();
        while (at < text.length() && text.charAt(at) != quote) {
            if (text.charAt(at) == '\\'
                    && at + 1 < text.length()
                    && (text.charAt(at + 1) == quote || text.charAt(at + 1) == '\\')) {
                at++;
            }
            content.append(text.charAt(at++));
        }
        expect(String.valueOf(quote));
        return JsonStrings.escape(Ascii.bytes(content.toString()), budget);
    }

    private boolean seesString() {
        return sees("'") || sees("\"");
    }

    private boolean sees(String token) {
        while (text.startsWith(" ", at)) {
            at++;
        }
        return text.startsWith(token, at);
    }

    private boolean take(String token) {
        boolean isNext = sees(token);
        if (isNext) {
            at += token.length();
        }
        return isNext;
    }

    private String takeWhile(IntPredicate belongs) {
        int start = at;
        while (at < text.length() && belongs.test(text.charAt(at))) {
            at++;
        }
        return text.substring(start, at);
    }

    private void expect(String token) throws MalformedJsonException {
        if (!take(token)) {
            throw expected("'" + token + "'");
        }
    }

    private void require(boolean isValid, String otherwiseExpected) throws MalformedJsonException {
        if (!isValid) {
            throw expected(otherwiseExpected);
        }
    }

    private static void requireShallow(boolean isShallow) throws MalformedJsonException {
        if (!isShallow) {
            throw new MalformedJsonException("ERR " + JsonDocument.TOO_DEEP);
        }
    }

    private MalformedJsonException expected(String tokens) {
        String before = text.substring(Math.max(0, at - MAX_QUOTED_CHARS), at);
        String after = text.substring(at, Math.min(text.length(), at + MAX_QUOTED_CHARS));
        String place = before + (after.isEmpty() ? " <<<<----" : " ---->>>> " + after);
        return new MalformedJsonException("Error occurred on position " + at + ", \"" + place
                + "\", expected one of the following: " + tokens + ".");
    }
}
