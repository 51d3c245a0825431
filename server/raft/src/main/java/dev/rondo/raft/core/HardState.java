package dev.rondo.raft.core;

import org.jspecify.annotations.Nullable;

/**
 * What a member must remember besides its log (paper, figure 2).
 *
 * @param vote the candidate that got this member's vote in the term, or null
 */
public record HardState(long term, @Nullable MemberId vote) {
    public static final HardState NEW = new HardState(0, null);
}
