package dev.rondo.server.bootstrap.state;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.server.state.StateEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The last values that any node's configuration has given to one user or setting. Immutable.
 *
 * @param edits the oldest comes first; each digest appears once
 */
record EditHistory(List<Edit> edits) {
    private static final int MAX_EDITS = 16;

    /** Stands for the digest of a removed line. */
    private static final String REMOVED = "-";

    record Edit(long version, String digest) {}

    static EditHistory of(@Nullable StateEntry entry) {
        String text = entry == null ? "" : requireNonNullElse(entry.text(), "");
        return new EditHistory(text.lines()
                .map(line -> line.split(" ", 2))
                .map(words -> new Edit(Long.parseLong(words[0]), words[1]))
                .toList());
    }

    /** When a configuration last got this value; 0 if that is not known. Null stands for a removed line. */
    long versionOf(@Nullable String digest) {
        String wanted = requireNonNullElse(digest, REMOVED);
        return edits.stream()
                .filter(edit -> edit.digest.equals(wanted))
                .mapToLong(Edit::version)
                .max()
                .orElse(0);
    }

    boolean endsWith(@Nullable String digest) {
        return !edits.isEmpty() && edits.getLast().version == versionOf(digest);
    }

    /** Whether the last edit has added or changed a line. */
    boolean endsWithLine() {
        return !edits.isEmpty() && !endsWith(null);
    }

    /** The entry for this history and one more edit. */
    StateEntry with(long version, @Nullable String digest) {
        Edit added = new Edit(version, requireNonNullElse(digest, REMOVED));
        List<Edit> next = new ArrayList<>(edits);
        next.removeIf(edit -> edit.digest.equals(added.digest));
        next.add(added);
        return StateEntry.ofText(
                version,
                next.stream()
                        .skip(Math.max(0, next.size() - MAX_EDITS))
                        .map(edit -> edit.version + " " + edit.digest)
                        .collect(Collectors.joining("\n")));
    }
}
