package dev.rondo.server.modules.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.PatternSyntaxException;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.modules.regex.BoundedRegex;
import org.jspecify.annotations.Nullable;

/** The operator {@code =~}. The pattern can come from the document, so it is compiled whenever it changes. */
final class RegexRelation implements Condition.Relation {
    private static final int BYTES_PER_SYMBOL = 128;

    private byte @Nullable [] pattern;
    private @Nullable BoundedRegex regex; // null if the pattern is invalid
    private int largestSize;

    @Override
    public boolean holds(Object left, Object right, Budget budget) {
        if (!(left instanceof byte[] text && right instanceof byte[] wanted)) {
            return false;
        }
        if (pattern == null || !JsonStrings.areEqual(pattern, wanted, budget)) {
            pattern = wanted;
            regex = compile(decode(wanted, budget), budget);
            int size = regex == null ? 0 : regex.size();
            budget.allocate((long) BYTES_PER_SYMBOL * Math.max(0, size - largestSize));
            largestSize = Math.max(largestSize, size);
        }
        if (regex == null) {
            return false;
        }
        budget.spendOnRegex(regex.size() * (text.length + 1L));
        return regex.isFoundIn(decode(text, budget));
    }

    private static String decode(byte[] stored, Budget budget) {
        budget.allocateBriefly(3L * stored.length);
        return new String(JsonStrings.unescape(stored, budget), UTF_8);
    }

    /** As in Redis, an invalid pattern matches nothing. A valid one that is too complex must not look like that. */
    private static @Nullable BoundedRegex compile(String pattern, Budget budget) {
        try {
            return BoundedRegex.compile(pattern, false, budget::spendOnRegex);
        } catch (IllegalArgumentException e) {
            if (e.getCause() instanceof PatternSyntaxException) {
                return null;
            }
            throw new CommandException("ERR " + e.getMessage());
        }
    }
}
