package dev.rondo.server.state;

import com.google.protobuf.ByteString;
import dev.rondo.server.jvm.Sha256;
import dev.rondo.server.state.proto.StateProtos;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The users, settings, function libraries and loaded scripts of a cluster. Nodes that keep merging their documents end
 * with the same one. Immutable.
 *
 * <p>A section forgets its oldest deletions, and keeps the time of the last forgotten one as its <em>horizon</em>. It
 * takes no unknown name that was created before its horizon. So a deleted name never returns from an old document.
 */
public final class StateDocument {
    public static final StateDocument EMPTY =
            new StateDocument(Collections.nCopies(StateKind.values().length, new Section(0, new TreeMap<>())));

    static final int MAX_DELETIONS = 1000;

    private record Section(long horizon, SortedMap<String, StateEntry> entries) {
        boolean hasForgotten(String name, StateEntry entry) {
            return horizon > 0 && entry.stamps().get(0) <= horizon && !entries.containsKey(name);
        }

        Section merge(Section other) {
            SortedMap<String, StateEntry> merged = new TreeMap<>(entries);
            merged.entrySet().removeIf(own -> other.hasForgotten(own.getKey(), own.getValue()));
            other.entries.forEach((name, entry) -> {
                if (!hasForgotten(name, entry)) {
                    merged.merge(name, entry, (own, theirs) -> own.compareTo(theirs) >= 0 ? own : theirs);
                }
            });
            return new Section(Math.max(horizon, other.horizon), merged);
        }

        /** Forgets the oldest entries that have a weight, until the rest weighs at most {@code max}. */
        Section limitedTo(long max, ToLongFunction<StateEntry> weight) {
            long excess = entries.values().stream().mapToLong(weight).sum() - max;
            if (excess <= 0) {
                return this;
            }
            Iterator<Map.Entry<String, StateEntry>> oldestFirst = entries.entrySet().stream()
                    .filter(each -> weight.applyAsLong(each.getValue()) > 0)
                    .sorted(Map.Entry.comparingByValue())
                    .iterator();
            SortedMap<String, StateEntry> kept = new TreeMap<>(entries);
            long newHorizon = horizon;
            while (excess > 0) {
                Map.Entry<String, StateEntry> oldest = oldestFirst.next();
                kept.remove(oldest.getKey());
                excess -= weight.applyAsLong(oldest.getValue());
                newHorizon = Math.max(newHorizon, oldest.getValue().version());
            }
            return new Section(newHorizon, kept);
        }
    }

    private final List<Section> sections;

    private StateDocument(List<Section> sections) {
        this.sections = sections;
    }

    private Section section(StateKind kind) {
        return sections.get(kind.ordinal());
    }

    /** The entries by name, including deletions. */
    public Map<String, StateEntry> entries(StateKind kind) {
        return Collections.unmodifiableMap(section(kind).entries);
    }

    public @Nullable StateEntry get(StateKind kind, String name) {
        return section(kind).entries.get(name);
    }

    /** The names that have another entry, or none, in the other document. */
    public Set<String> differences(StateKind kind, StateDocument other) {
        Set<String> names = new TreeSet<>(entries(kind).keySet());
        names.addAll(other.entries(kind).keySet());
        names.removeIf(name -> Objects.equals(get(kind, name), other.get(kind, name)));
        return names;
    }

    /** A time after all changes of a section, even if this node's clock is behind. */
    public long nextVersion(StateKind kind, long nowMs) {
        return Math.max(nowMs, lastVersion(kind) + 1);
    }

    /** The time of the last change of a section; 0 if there was none. */
    public long lastVersion(StateKind kind) {
        return entries(kind).values().stream().mapToLong(StateEntry::version).reduce(section(kind).horizon, Math::max);
    }

    public long sizeBytes(StateKind kind) {
        return entries(kind).values().stream().mapToLong(StateEntry::sizeBytes).sum();
    }

    /** Whether a section stays within a limit, or at least does not grow, if some names get values of these sizes. */
    public boolean hasRoom(StateKind kind, Map<String, Integer> valueBytes, long maxBytes) {
        long growth = 0;
        for (Map.Entry<String, Integer> each : valueBytes.entrySet()) {
            StateEntry old = get(kind, each.getKey());
            growth += (long) StateEntry.OVERHEAD_BYTES + each.getValue() - (old == null ? 0 : old.sizeBytes());
        }
        return growth <= 0 || sizeBytes(kind) + growth <= maxBytes;
    }

    /** Adds those of the entries that win against the present ones. */
    public StateDocument with(StateKind kind, Map<String, StateEntry> entries) {
        return merge(kind, new Section(0, new TreeMap<>(entries)));
    }

    /** Forgets all entries of a section, also those that other nodes have made until now. */
    public StateDocument cleared(StateKind kind, long nowMs) {
        return merge(kind, new Section(nextVersion(kind, nowMs), new TreeMap<>()));
    }

    public StateDocument merge(StateDocument other) {
        StateDocument merged = this;
        for (StateKind kind : StateKind.values()) {
            merged = merged.merge(kind, other.section(kind));
        }
        return merged;
    }

    private StateDocument merge(StateKind kind, Section other) {
        Section merged = section(kind).merge(other).limitedTo(MAX_DELETIONS, entry -> entry.isDeletion() ? 1 : 0);
        if (kind == StateKind.SCRIPT || kind == StateKind.EDIT) {
            merged = merged.limitedTo(kind.maxBytes(), StateEntry::sizeBytes);
        }
        List<Section> next = new ArrayList<>(sections);
        next.set(kind.ordinal(), merged);
        return new StateDocument(next);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StateDocument document && sections.equals(document.sections);
    }

    @Override
    public int hashCode() {
        return sections.hashCode();
    }

    /** The same for equal documents. */
    ByteString digest() {
        return ByteString.copyFrom(Sha256.of(toProto().toByteArray()));
    }

    StateProtos.StateDocument toProto() {
        StateProtos.StateDocument.Builder proto = StateProtos.StateDocument.newBuilder();
        for (Section section : sections) {
            StateProtos.StateDocument.Section.Builder to =
                    StateProtos.StateDocument.Section.newBuilder().setHorizon(section.horizon);
            section.entries.forEach((name, entry) -> {
                StateProtos.StateDocument.Entry.Builder added = StateProtos.StateDocument.Entry.newBuilder()
                        .setName(name)
                        .addAllStamps(entry.stamps())
                        .setParent(entry.parent());
                if (entry.value() != null) {
                    added.setValue(entry.value());
                }
                to.addEntries(added);
            });
            proto.addSections(to);
        }
        return proto.build();
    }

    static StateDocument fromProto(StateProtos.StateDocument proto) throws IOException {
        if (proto.getSectionsCount() < EMPTY.sections.size()) {
            throw new IOException("the cluster's state lacks sections");
        }
        List<Section> sections = new ArrayList<>();
        for (StateProtos.StateDocument.Section section : proto.getSectionsList()) {
            SortedMap<String, StateEntry> entries = new TreeMap<>();
            for (StateProtos.StateDocument.Entry entry : section.getEntriesList()) {
                if (entry.getStampsCount() == 0) {
                    throw new IOException("an entry of the cluster's state has no version");
                }
                entries.put(
                        entry.getName(),
                        new StateEntry(
                                List.copyOf(entry.getStampsList()),
                                entry.getParent(),
                                entry.hasValue() ? entry.getValue() : null));
            }
            sections.add(new Section(section.getHorizon(), entries));
        }
        return new StateDocument(sections);
    }
}
