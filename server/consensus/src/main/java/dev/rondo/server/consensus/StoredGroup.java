package dev.rondo.server.consensus;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Position;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.node.Records;
import dev.rondo.server.consensus.data.GroupReplica;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one stopped member has of a Raft group.
 *
 * @param member null if its WAL is damaged. It may then lack what it has acknowledged, and counts for no quorum
 * @param checkpoint the file of the checkpoint; it does not exist if the log begins with the first entry
 */
public record StoredGroup(int group, @Nullable MemberId member, StoredState state, Path checkpoint) {
    /** The rule of elections (Raft paper 5.4.1). The first log has every committed entry that any of the others has. */
    public static final Comparator<StoredGroup> NEWEST_FIRST = Comparator.comparing(
                    StoredGroup::end, Comparator.comparingLong(Position::term).thenComparingLong(Position::index))
            .reversed();

    private Position end() {
        List<Entry> entries = state.entries();
        return entries.isEmpty()
                ? new Position(state.snapshot().index(), state.snapshot().term())
                : entries.getLast().position();
    }

    /**
     * Whether every quorum of the group has one of these members. The last change of members may not be committed, so
     * the members before it count too.
     */
    public boolean isEveryQuorumMetBy(Collection<MemberId> survivors) {
        Members last = state.snapshot().members();
        Members before = last;
        for (Entry entry : state.entries()) {
            if (entry.content() instanceof Members next) {
                before = last;
                last = next;
            }
        }
        return Stream.of(before.voters(), last.voters())
                .allMatch(voters ->
                        2 * voters.stream().filter(survivors::contains).count() >= voters.size());
    }

    /**
     * Replaces a state by this one. Applies the whole log: a follower can't know which of its last entries were
     * acknowledged.
     *
     * @return see {@link GroupReplica#recover}
     */
    public Set<Key> loadInto(GroupReplica target, long nowMs) throws IOException {
        boolean hasCheckpoint = state.snapshot().index() > 0;
        if (hasCheckpoint) {
            FileFormat.RAFT_CHECKPOINT.checkVersion(checkpoint);
        }
        List<ByteBuffer> commands = new ArrayList<>();
        for (Entry entry : state.entries()) {
            switch (entry.content()) {
                case Entry.Command command -> commands.add(command.bytes());
                case Entry.TermStart _, Members _ -> {}
            }
        }
        return target.recover(hasCheckpoint ? checkpoint : null, Records.of(commands), nowMs);
    }
}
