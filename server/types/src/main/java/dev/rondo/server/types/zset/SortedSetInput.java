package dev.rondo.server.types.zset;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.types.set.SetValue;
import org.jspecify.annotations.Nullable;

/**
 * One input of a union, intersection or difference of sorted sets: the value of a key, and the weight of its scores. If
 * the value is a set, all members have the score 1.
 */
final class SortedSetInput {
    private static final double SCORE_OF_SET = 1;

    private final @Nullable SortedSetValue sorted;
    private final @Nullable SetValue plain;
    double weight = 1;

    private SortedSetInput(@Nullable SortedSetValue sorted, @Nullable SetValue plain) {
        this.sorted = sorted;
        this.plain = plain;
    }

    /** Creates an input from the entry of a key. A missing key counts as an empty set. */
    static SortedSetInput of(Call call, @Nullable Entry entry) {
        if (entry == null) {
            return new SortedSetInput(null, null);
        }
        call.memory().requireRoomToKeep(entry);
        Object value = entry.value();
        if (value instanceof SetValue set) {
            return new SortedSetInput(null, set);
        } else if (value instanceof SortedSetValue sorted) {
            return new SortedSetInput(sorted, null);
        }
        throw CommandException.wrongType();
    }

    int size() {
        if (plain != null) {
            return (int) plain.size();
        }
        return sorted == null ? 0 : sorted.count();
    }

    /** The score of a member without the weight; NaN if the member does not exist. */
    double score(byte[] member) {
        if (plain != null) {
            return plain.contains(member) ? SCORE_OF_SET : Double.NaN;
        }
        return sorted == null ? Double.NaN : sorted.score(member);
    }

    boolean contains(byte[] member) {
        return !Double.isNaN(score(member));
    }

    /** Visits members until the visitor returns false. A plain set is walked to its end even then. */
    void forEach(SortedSetValue.Visitor visitor) {
        if (sorted != null) {
            sorted.forEach(visitor);
        } else if (plain != null) {
            boolean[] goesOn = {true};
            plain.forEach(member -> goesOn[0] = goesOn[0] && visitor.visit(member, SCORE_OF_SET));
        }
    }

    /** Like {@link #forEach}, for a visitor that may stop early. A complete walk of a plain set is slower this way. */
    void scan(SortedSetValue.Visitor visitor) {
        if (plain == null) {
            forEach(visitor);
            return;
        }
        boolean[] goesOn = {true};
        long cursor = 0;
        do {
            cursor = plain.scan(cursor, member -> goesOn[0] = goesOn[0] && visitor.visit(member, SCORE_OF_SET));
        } while (cursor != 0 && goesOn[0]);
    }
}
