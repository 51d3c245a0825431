package dev.rondo.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * When a node saves its keys by itself: as soon as one of the conditions is met.
 *
 * @param all empty if the node never does
 */
public record SavePoints(List<SavePoint> all) {
    /** At least this number of changes, and more than this number of seconds since the last save. */
    public record SavePoint(long seconds, long changes) {}

    public static final SavePoints NONE = new SavePoints(List.of());
    static final SavePoints OF_REDIS =
            new SavePoints(List.of(new SavePoint(3600, 1), new SavePoint(300, 100), new SavePoint(60, 10_000)));

    /** Whether the node never saves by itself. */
    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** The format of the directive {@code save}: pairs of seconds and changes. */
    static ValueParser<SavePoints> parser() {
        return new ValueParser<>() {
            @Override
            public SavePoints parse(String text, SavePoints present) throws ConfigException {
                if (text.isEmpty()) {
                    return NONE;
                }
                String[] words = text.split(" ", -1);
                List<SavePoint> points = new ArrayList<>();
                for (int i = 0; i < words.length; i += 2) {
                    if (i + 1 == words.length || !isNumber(words[i], 1) || !isNumber(words[i + 1], 0)) {
                        throw new ConfigException("Invalid save parameters");
                    }
                    points.add(new SavePoint(Long.parseLong(words[i]), Long.parseLong(words[i + 1])));
                }
                return new SavePoints(points);
            }

            @Override
            public String format(SavePoints value) {
                return value.all.stream()
                        .map(point -> point.seconds + " " + point.changes)
                        .collect(Collectors.joining(" "));
            }

            @Override
            public boolean takesSeveralWords() {
                return true;
            }
        };
    }

    private static boolean isNumber(String word, long least) {
        return word.matches("[0-9]{1,10}") && Long.parseLong(word) >= least;
    }
}
