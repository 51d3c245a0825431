package dev.rondo.server.keyspace;

import java.util.stream.Stream;

/** The copy-on-write views of one slot: one for each file that is being written. Immutable. */
record AttachedViews(CopyOnWriteView[] all) {
    static final AttachedViews NONE = new AttachedViews(new CopyOnWriteView[0]);

    AttachedViews with(CopyOnWriteView view) {
        return new AttachedViews(Stream.concat(Stream.of(all), Stream.of(view)).toArray(CopyOnWriteView[]::new));
    }

    AttachedViews without(CopyOnWriteView view) {
        CopyOnWriteView[] rest = Stream.of(all).filter(each -> each != view).toArray(CopyOnWriteView[]::new);
        return rest.length == 0 ? NONE : new AttachedViews(rest);
    }

    void adding(byte[] key) {
        for (CopyOnWriteView view : all) {
            view.adding(key);
        }
    }

    void changing(Entry entry) {
        for (CopyOnWriteView view : all) {
            view.changing(entry);
        }
    }

    void clearing(Slot slot) {
        if (all.length > 0) {
            Entry[] entries = slot.snapshot();
            Stream.of(all).forEach(view -> view.clearing(entries));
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
