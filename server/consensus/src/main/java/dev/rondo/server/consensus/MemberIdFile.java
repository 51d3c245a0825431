package dev.rondo.server.consensus;

import dev.rondo.raft.core.MemberId;
import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This node's identity in each Raft group. A node that leaves a group forgets the entries that it has acknowledged. So
 * it can return only as another member (see {@link MemberId}). The file has a line with the number of departures from
 * each group. Thread-safe.
 */
final class MemberIdFile {
    private final Path file;
    private final MemberId first;
    private volatile List<Integer> departures = Collections.nCopies(SlotGroups.GROUPS, 0);

    /**
     * Reads the file, or creates it.
     *
     * @param first the identity in groups that the node has never left
     * @param isNew whether the log has no groups. Otherwise the file must exist, or old identities could vote again
     */
    MemberIdFile(Path file, MemberId first, boolean isNew) throws IOException {
        this.file = file;
        this.first = first;
        if (Files.exists(file)) {
            try {
                departures = Arrays.stream(Ascii.string(FileFormat.RAFT_DEPARTURES.read(file))
                                .strip()
                                .split(" "))
                        .map(Integer::valueOf)
                        .toList();
            } catch (NumberFormatException e) {
                throw damaged(e);
            }
            if (departures.size() != SlotGroups.GROUPS) {
                throw damaged(null);
            }
        } else if (isNew) {
            write(departures);
        } else {
            throw damaged(null);
        }
    }

    private IOException damaged(@Nullable Throwable cause) {
        return new IOException(
                file + " is damaged or missing; empty this node's folder, and start it with --join", cause);
    }

    /** The identity in a group. */
    MemberId in(int group) {
        return first.after(departures.get(group));
    }

    /** How often the node has left each group. */
    List<Integer> departures() {
        return departures;
    }

    /** Takes a new identity for a group, and returns when that is on disk. */
    synchronized void leave(int group) throws IOException {
        List<Integer> next = new ArrayList<>(departures);
        next.set(group, next.get(group) + 1);
        write(next);
    }

    private void write(List<Integer> next) throws IOException {
        String line = next.stream().map(String::valueOf).collect(Collectors.joining(" ", "", "\n"));
        SecretFile.replace(file, FileFormat.RAFT_DEPARTURES.withLabel(line.getBytes(StandardCharsets.US_ASCII)));
        departures = List.copyOf(next);
    }
}
