package dev.rondo.server.config;

import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.resp.Ascii;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Parsers that several directives share. The error messages are those of Redis. */
final class ValueParsers {
    /** As in Redis, numbers must not have blanks, leading zeros or plus signs. */
    private static final Pattern INTEGER = Pattern.compile("0|-?[1-9][0-9]{0,18}");

    private static final Pattern NO_ADDRESS = Pattern.compile("@|://|(^|[\\s,])--");

    private ValueParsers() {}

    /** Any text; blanks in it need quotes in a configuration file. */
    static ValueParser<String> string() {
        return new Text(text -> true, "");
    }

    /** A text that matches a pattern. */
    static ValueParser<String> string(String pattern, String refusal) {
        return new Text(Pattern.compile(pattern).asMatchPredicate(), refusal);
    }

    /** A host name or an IP address. It becomes a word of replies such as CLUSTER NODES. */
    static ValueParser<String> host() {
        return string("[\\w.:%\\[\\]-]{0,255}", "argument must be a host name or an IP address");
    }

    private record Text(Predicate<String> condition, String refusal) implements ValueParser<String> {
        @Override
        public String parse(String text, String present) throws ConfigException {
            if (!condition.test(text)) {
                throw new ConfigException(refusal);
            }
            return text;
        }

        @Override
        public List<String> inFile(String value) {
            return List.of(ConfigLine.quoted(value));
        }
    }

    /** The path of a file. */
    static ValueParser<String> path() {
        return path(string());
    }

    /** A path that another parser also accepts. */
    static ValueParser<String> path(ValueParser<String> parser) {
        return new ValueParser<>() {
            @Override
            public String parse(String text, String present) throws ConfigException {
                return Utf8.checkedPath(parser.parse(text, present));
            }

            @Override
            public List<String> inFile(String value) {
                return parser.inFile(value);
            }
        };
    }

    /** An empty text, or words with one blank between them that satisfy a condition. */
    static ValueParser<String> words(Predicate<String[]> condition, String refusal) {
        return new ValueParser<>() {
            @Override
            public String parse(String text, String present) throws ConfigException {
                if (!text.isEmpty() && !condition.test(text.split(" ", -1))) {
                    throw new ConfigException(refusal);
                }
                return text;
            }

            @Override
            public boolean takesSeveralWords() {
                return true;
            }
        };
    }

    /** A folder, shown as an absolute path. */
    static ValueParser<String> folder() {
        return new ValueParser<>() {
            @Override
            public String parse(String text, String present) throws ConfigException {
                return Utf8.checkedPath(text);
            }

            @Override
            public String format(String value) {
                return Path.of(value).toAbsolutePath().normalize().toString();
            }

            @Override
            public List<String> inFile(String value) {
                return List.of(ConfigLine.quoted(format(value)));
            }
        };
    }

    /** One of several words, ignoring case. */
    static ValueParser<String> choice(String... words) {
        List<String> allowed = List.of(words);
        return (text, present) -> chosen(text, allowed);
    }

    /** One or more of several words. */
    static ValueParser<String> choices(String... words) {
        List<String> allowed = List.of(words);
        return new ValueParser<>() {
            @Override
            public String parse(String text, String present) throws ConfigException {
                List<String> chosen = new ArrayList<>();
                for (String word : text.split(" ", -1)) {
                    chosen.add(chosen(word, allowed));
                }
                return String.join(" ", chosen);
            }

            @Override
            public boolean takesSeveralWords() {
                return true;
            }
        };
    }

    private static String chosen(String text, List<String> allowed) throws ConfigException {
        return allowed.stream()
                .filter(text::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() ->
                        new ConfigException("argument(s) must be one of the following: " + String.join(", ", allowed)));
    }

    /** Reads the texts that match a pattern as another text. Such a synonym may have several words. */
    static <T> ValueParser<T> withSynonym(ValueParser<T> parser, String pattern, String meaning) {
        return new ValueParser<>() {
            @Override
            public T parse(String text, T present) throws ConfigException {
                return parser.parse(text.toLowerCase(Locale.ROOT).matches(pattern) ? meaning : text, present);
            }

            @Override
            public String format(T value) {
                return parser.format(value);
            }

            @Override
            public boolean takesSeveralWords() {
                return parser.takesSeveralWords() || pattern.contains(" ");
            }
        };
    }

    static ValueParser<Boolean> yesNo() {
        return new ValueParser<>() {
            @Override
            public Boolean parse(String text, Boolean present) throws ConfigException {
                if (text.equalsIgnoreCase("yes")) {
                    return true;
                }
                if (text.equalsIgnoreCase("no")) {
                    return false;
                }
                throw new ConfigException("argument must be 'yes' or 'no'");
            }

            @Override
            public String format(Boolean value) {
                return value ? "yes" : "no";
            }
        };
    }

    static ValueParser<Integer> integer(int least, int most) {
        return (text, present) -> (int) number(text, least, most);
    }

    /** Any number from 0 on. A number out of range becomes the nearest bound. */
    static ValueParser<Integer> integerWithin(int least, int most) {
        return (text, present) -> (int) Math.max(least, Math.min(most, number(text, 0, Integer.MAX_VALUE)));
    }

    /** A number between 0 and 1, and neither of them. */
    static ValueParser<Double> fraction() {
        return new ValueParser<>() {
            @Override
            public Double parse(String text, Double present) throws ConfigException {
                double value = ScoreText.parse(Ascii.bytes(text));
                if (value > 0 && value < 1) {
                    return value;
                }
                throw new ConfigException("argument must be between 0 and 1 exclusive");
            }

            @Override
            public String format(Double value) {
                return ScoreText.text(value);
            }
        };
    }

    /** A number of things, at least {@code least}. */
    static ValueParser<Long> count(long least) {
        return (text, present) -> number(text, least, Long.MAX_VALUE);
    }

    /** File permissions as octal digits, as in chmod. */
    static ValueParser<Integer> octal(int most) {
        return new ValueParser<>() {
            @Override
            public Integer parse(String text, Integer present) throws ConfigException {
                int value;
                try {
                    value = Integer.parseInt(text, 8);
                } catch (NumberFormatException e) {
                    throw new ConfigException("argument couldn't be parsed as an octal number");
                }
                if (value < 0 || value > most) {
                    throw new ConfigException(
                            "argument must be between 0 and " + Integer.toOctalString(most) + " inclusive");
                }
                return value;
            }

            @Override
            public String format(Integer value) {
                return Integer.toOctalString(value);
            }
        };
    }

    /** A number of bytes, given with or without a unit: 100, 64kb, 1gb. */
    static ValueParser<Long> bytes(long least, long most) {
        return new ValueParser<>() {
            @Override
            public Long parse(String text, Long present) throws ConfigException {
                long value;
                try {
                    value = MemorySize.parse(text);
                } catch (NumberFormatException | ArithmeticException e) {
                    throw new ConfigException("argument must be a memory value");
                }
                return within(value, least, most);
            }

            @Override
            public List<String> inFile(Long value) {
                return List.of(MemorySize.format(value));
            }
        };
    }

    /** A number of bytes, or a percentage such as 5%, which becomes a negative number. */
    static ValueParser<Long> bytesOrPercentage() {
        return new ValueParser<>() {
            @Override
            public Long parse(String text, Long present) throws ConfigException {
                boolean isPercentage = text.endsWith("%");
                long value;
                try {
                    value = MemorySize.parse(isPercentage ? text.substring(0, text.length() - 1) : text);
                } catch (NumberFormatException | ArithmeticException e) {
                    throw new ConfigException("argument must be a memory or percent value");
                }
                within(value, 0, Long.MAX_VALUE);
                if (isPercentage && value > 100) {
                    throw new ConfigException("percentage argument must be less or equal to 100");
                }
                return isPercentage ? -value : value;
            }

            @Override
            public String format(Long value) {
                return value < 0 ? -value + "%" : value.toString();
            }
        };
    }

    /** Addresses separated by blanks or commas. Later errors name them, so none may be a URL or another option. */
    static ValueParser<List<String>> addresses() {
        return new ValueParser<>() {
            @Override
            public List<String> parse(String text, List<String> present) throws ConfigException {
                if (NO_ADDRESS.matcher(text).find()) {
                    throw new ConfigException("argument(s) must be addresses, without a URL, a user or an option");
                }
                return Arrays.stream(text.split("[\\s,]+"))
                        .filter(word -> !word.isEmpty())
                        .toList();
            }

            @Override
            public String format(List<String> value) {
                return String.join(" ", value);
            }

            @Override
            public boolean takesSeveralWords() {
                return true;
            }
        };
    }

    private static long number(String text, long least, long most) throws ConfigException {
        if (INTEGER.matcher(text).matches()) {
            BigInteger value = new BigInteger(text);
            if (value.bitLength() < Long.SIZE) {
                return within(value.longValue(), least, most);
            }
        }
        throw new ConfigException("argument couldn't be parsed into an integer");
    }

    private static long within(long value, long least, long most) throws ConfigException {
        if (value < least || value > most) {
            throw new ConfigException("argument must be between " + least + " and " + most + " inclusive");
        }
        return value;
    }
}
