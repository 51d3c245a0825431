package dev.rondo.server.config;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The directive client-output-buffer-limit. Each class of clients has a hard limit in bytes, a soft limit in bytes, and
 * the seconds for which the soft limit may be exceeded. Immutable.
 */
public record OutputLimits(Map<ClientClass, Limit> limits) {
    /** The classes of clients. */
    public enum ClientClass {
        NORMAL,
        REPLICA,
        PUBSUB
    }

    /** The limits of one class; 0 means no limit. */
    public record Limit(long hardBytes, long softBytes, int softSeconds) {}

    /** The format of the directive. A value may name only some of the classes. */
    static ValueParser<OutputLimits> parser() {
        return new ValueParser<>() {
            @Override
            public OutputLimits parse(String text, OutputLimits present) throws ConfigException {
                return present.with(text);
            }

            @Override
            public List<String> inFile(OutputLimits value) {
                return Arrays.stream(ClientClass.values()).map(value::line).toList();
            }

            @Override
            public boolean takesSeveralWords() {
                return true;
            }
        };
    }

    private String line(ClientClass clientClass) {
        Limit limit = of(clientClass);
        return clientClass.name().toLowerCase(Locale.ROOT) + " " + MemorySize.format(limit.hardBytes) + " "
                + MemorySize.format(limit.softBytes) + " " + limit.softSeconds;
    }

    /** Redis's defaults. */
    static OutputLimits defaults() {
        return new OutputLimits(new EnumMap<>(Map.of(
                ClientClass.NORMAL, new Limit(0, 0, 0),
                ClientClass.REPLICA, new Limit(256L << 20, 64L << 20, 60),
                ClientClass.PUBSUB, new Limit(32L << 20, 8L << 20, 60))));
    }

    public Limit of(ClientClass clientClass) {
        return requireNonNull(limits.get(clientClass));
    }

    /** Applies {@code text}, which has groups of "class hard soft seconds". Other classes keep their limits. */
    OutputLimits with(String text) throws ConfigException {
        String[] words = text.split(" ", -1);
        if (words.length % 4 != 0) {
            throw new ConfigException("Wrong number of arguments in buffer limit configuration.");
        }
        Map<ClientClass, Limit> result = new EnumMap<>(limits);
        try {
            for (int i = 0; i < words.length; i += 4) {
                long hard = MemorySize.parse(words[i + 1]);
                long soft = MemorySize.parse(words[i + 2]);
                int seconds = Integer.parseInt(words[i + 3]);
                if (hard < 0 || soft < 0 || seconds < 0) {
                    throw new NumberFormatException();
                }
                result.put(classOf(words[i]), new Limit(hard, soft, seconds));
            }
        } catch (NumberFormatException | ArithmeticException e) {
            throw new ConfigException("Error in hard, soft or soft_seconds setting in buffer limit configuration.");
        }
        return new OutputLimits(result);
    }

    private static ClientClass classOf(String word) throws ConfigException {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "normal" -> ClientClass.NORMAL;
            case "slave", "replica" -> ClientClass.REPLICA;
            case "pubsub" -> ClientClass.PUBSUB;
            default -> throw new ConfigException("Invalid client class specified in buffer limit configuration.");
        };
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        limits.forEach((clientClass, limit) -> text.append(text.isEmpty() ? "" : " ")
                .append(
                        clientClass == ClientClass.REPLICA
                                ? "slave"
                                : clientClass.name().toLowerCase(Locale.ROOT))
                .append(' ')
                .append(limit.hardBytes)
                .append(' ')
                .append(limit.softBytes)
                .append(' ')
                .append(limit.softSeconds));
        return text.toString();
    }
}
