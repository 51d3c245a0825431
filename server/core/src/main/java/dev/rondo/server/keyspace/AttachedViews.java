package dev.rondo.server.keyspace;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The copy-on-write views of one slot: one for each file that is being written. Immutable. */
record AttachedViews(CopyOnWriteView[] all) {
    static final AttachedViews NONE = new AttachedViews(new CopyOnWriteView[0]);

    AttachedViews with(CopyOnWriteView view) {
        return new AttachedViews(Stream.concat(Stream.of(all), Stream.of(view)).toArray(CopyOnWriteView[]::new));
    }

    @SuppressWarnings("ReferenceEquality")
    AttachedViews without(CopyOnWriteView view) {
        CopyOnWriteView[] rest = Stream.of(all).filter(each -> each != view).toArray(CopyOnWriteView[]::new);
        return rest.length == 0 ? NONE : new AttachedViews(rest);
    }

    /** @param object the value that the key has lost; null if there is none, or if it was packed */
    void dropped(Entry entry, @Nullable Object object) {
        for (int i = 0; object != null && i < all.length; i++) {
            all[i].dropped(entry);
        }
    }

    void changing(Entry entry) {
        for (CopyOnWriteView view : all) {
            view.changing(entry);
        }
    }

    void clearing(ClearedEntries entries, long bytes) {
        for (CopyOnWriteView view : all) {
            view.clearing(entries, bytes);
        }
    }

    void movedTo(Slot slot) {
        for (CopyOnWriteView view : all) {
            view.movedTo(slot);
        }
    }

    /** Whether every view keeps the state of the entry. */
    boolean have(Entry entry) {
        return Stream.of(all).allMatch(view -> view.has(entry));
    }
}
