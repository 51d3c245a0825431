package dev.rondo.server.types.zset;

import dev.rondo.server.datatype.MemberItems;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.types.zset.SortedSetValue.Scored;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The members of a sorted set as items, from the last to the first, as Redis writes them. A reader builds the set
 * several times faster in this order. A member that changes before the scan reaches it is written out of order.
 */
final class SortedSetItems extends MemberItems<Scored> {
    /** Members that one step of the scan visits. A packed set takes one step, because it has no fast search. */
    private static final int STEP_MEMBERS = 16;

    private final SortedSetValue set;
    private @Nullable Scored position; // the last member that the scan has visited; null at the start
    private int unvisited; // members before that position, during a step

    SortedSetItems(SortedSetValue set) {
        super(set);
        this.set = set;
    }

    /** Ignores the cursor and continues from {@link #position}, since ranks change. Returns 0 at the end. */
    @Override
    protected long scan(long from) {
        unvisited = position == null ? set.count() : set.countBefore(position);
        int end = set.isPacked() ? 0 : Math.max(0, unvisited - STEP_MEMBERS);
        if (unvisited > 0) {
            set.forEach(unvisited - 1, true, (member, score) -> {
                position = new Scored(member, score);
                found(member, position);
                return --unvisited > end;
            });
        }
        return end;
    }

    /** The scan meets a member again if its score drops. So the names of all changed members must be kept. */
    @Override
    protected boolean hasPassed(int hash) {
        return false;
    }

    @Override
    protected @Nullable Scored find(byte[] name) {
        double score = set.score(name);
        return Double.isNaN(score) || !isAhead(name, score) ? null : new Scored(name, score);
    }

    /** Whether the scan has yet to reach this place in the order. */
    private boolean isAhead(byte[] name, double score) {
        return position == null
                || score < position.score()
                || score == position.score() && Arrays.compareUnsigned(name, position.member()) < 0;
    }

    @Override
    protected void write(Scored scored, RdbWriter out) {
        out.writeString(scored.member());
        out.writeDouble(scored.score());
    }
}
