package dev.rondo.compat.checks.history;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The order of the tokens in a list that only grows. The longest read shows it, and every other read is a beginning of
 * it.
 */
final class ListOrder {
    private static final int MAX_WORDS = 10;
    private static final int NOT_THERE = -1;
    /** Spreads tokens that follow each other: 2^64 divided by the golden ratio. */
    private static final long SCATTER = 0x9E3779B97F4A7C15L;

    private final long[] tokens;
    /** A hash table with open addressing. It has positions of tokens, plus one. */
    private final int[] table;
    /** Number of tokens before the first one that is there twice. */
    private final int soundLength;

    ListOrder(long[] longestRead) {
        tokens = longestRead;
        table = new int[Math.max(2, Integer.highestOneBit(Math.max(1, tokens.length)) * 4)];
        int sound = tokens.length;
        for (int i = 0; i < tokens.length; i++) {
            int place = place(tokens[i]);
            if (table[place] != 0) {
                sound = Math.min(sound, i);
            } else {
                table[place] = i + 1;
            }
        }
        soundLength = sound;
    }

    int length() {
        return tokens.length;
    }

    long token(int position) {
        return tokens[position];
    }

    /** Returns the position of a token, or a negative number if no read shows it. */
    int position(long token) {
        int found = table[place(token)];
        return found == 0 ? NOT_THERE : found - 1;
    }

    private int place(long token) {
        int place = Long.hashCode(token * SCATTER) & (table.length - 1);
        while (table[place] != 0 && tokens[table[place] - 1] != token) {
            place = (place + 1) & (table.length - 1);
        }
        return place;
    }

    /** Says why a read is wrong, or returns null if it is right. */
    @Nullable String objection(long[] read) {
        if (read.length > soundLength) {
            return "has " + tokens[soundLength] + " twice: " + words(read);
        }
        int difference = Arrays.mismatch(read, tokens);
        return difference < 0 || difference == read.length
                ? null
                : "shows " + words(Arrays.copyOf(read, difference + 1)) + ", but another read shows "
                        + words(Arrays.copyOf(tokens, difference + 1));
    }

    /** Writes the tokens of a list, or only the last ones of a long list. */
    static String words(long... tokens) {
        int from = Math.max(0, tokens.length - MAX_WORDS);
        return LongStream.of(tokens)
                .skip(from)
                .mapToObj(Long::toString)
                .collect(Collectors.joining(" ", from == 0 ? "[" : "[(" + from + " more) ", "]"));
    }
}
