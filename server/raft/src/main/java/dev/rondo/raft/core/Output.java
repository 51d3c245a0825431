package dev.rondo.raft.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the caller must do after a step.
 *
 * <p><b>To store, in this order:</b> {@code hardState}, {@code restore} and {@code entries}. The writes of a group must
 * reach the disk in the order of its outputs. The caller may write several outputs of many groups with one fsync, and
 * may go on calling the groups meanwhile. After the fsync it passes the newest stored output to
 * {@link RaftGroup#stored}.
 *
 * <p><b>What waits for the disk:</b>
 *
 * <table>
 *   <caption>When the parts of an output may be used</caption>
 *   <tr><td>{@code sendNow}</td><td>at once. A leader sends entries while it writes them (thesis 10.2.1)</td></tr>
 *   <tr><td>{@code sendWhenStored}</td><td>when this output and all earlier ones are on disk. These messages promise
 *   something that the member must still know after a crash</td></tr>
 *   <tr><td>{@code committed}</td><td>at once, after {@code restore}</td></tr>
 *   <tr><td>{@code confirmedRound}</td><td>at once</td></tr>
 * </table>
 *
 * <p>A message that waits may be lost instead, for example in a crash.
 *
 * @param term the member's term
 * @param lastIndex the end of the member's log
 * @param hardState the new hard state, or null if it has not changed
 * @param restore a fetched checkpoint that replaces the state and the whole log, or null
 * @param entries new entries. They replace all stored entries from the index of the first one
 * @param committed the next entries to apply, without gaps. Not all of them have a command. A caller that leaves
 *     entries on disk must use {@link RaftGroup#committedAfter} instead
 * @param confirmedRound see {@link ReadTicket}
 * @param fetch a checkpoint to get from another member, or null. The content may also belong to a later index. The wish
 *     is repeated until {@link RaftGroup#fetched} is called, so a caller that is already fetching ignores it
 * @param fetchFrom the member that has this checkpoint, or null if there is nothing to fetch
 */
public record Output(
        long term,
        long lastIndex,
        @Nullable HardState hardState,
        @Nullable Snapshot restore,
        List<Entry> entries,
        List<Message> sendNow,
        List<Message> sendWhenStored,
        List<Entry> committed,
        long confirmedRound,
        @Nullable Snapshot fetch,
        @Nullable MemberId fetchFrom) {

    /** Whether there is something to store, so that {@link RaftGroup#stored} must be called afterwards. */
    public boolean isToStore() {
        return hardState != null || restore != null || !entries.isEmpty();
    }
}
