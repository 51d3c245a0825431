package dev.rondo.server.bootstrap.state;

import com.google.protobuf.ByteString;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.scripting.LibraryAnnouncement;
import dev.rondo.server.scripting.ScriptException;
import dev.rondo.server.state.StateChange;
import dev.rondo.server.state.StateDocument;
import dev.rondo.server.state.StateEntry;
import dev.rondo.server.state.StateKind;
import dev.rondo.server.state.StateStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this node's function libraries and loaded scripts equal to those of the document. Thread-safe. */
final class SharedCode {
    private static final Logger log = LoggerFactory.getLogger(SharedCode.class);

    /** Among the scripts, the name of a deletion with the time of the last SCRIPT FLUSH. */
    private static final String FLUSH = "flush";

    private final StateStore store;
    private final Scripts scripts;
    private final Consumer<LibraryAnnouncement> aof;
    private final List<LibraryAnnouncement> unpublished = new ArrayList<>(); // confined to the first script thread

    SharedCode(StateStore store, Scripts scripts, Consumer<LibraryAnnouncement> aof) {
        this.store = store;
        this.scripts = scripts;
        this.aof = aof;
        scripts.functions().announceTo(aof.andThen(unpublished::add));
    }

    /** Adds the changes of the present command to the document. */
    void publishLibraries() {
        put(unpublished);
        unpublished.clear();
    }

    /** Removes all scripts from the document. */
    void publishFlush() {
        store.update(document -> {
            StateDocument empty = document.cleared(StateKind.SCRIPT, store.nextVersion(StateKind.SCRIPT));
            return empty.with(
                    StateKind.SCRIPT, Map.of(FLUSH, StateEntry.of(empty.lastVersion(StateKind.SCRIPT) + 1, null)));
        });
    }

    private StateChange put(List<LibraryAnnouncement> changes) {
        Map<String, StateEntry> entries = new HashMap<>();
        changes.forEach(each -> entries.put(
                each.name(),
                StateEntry.of(each.version(), each.isDeletion() ? null : ByteString.copyFrom(each.code()))));
        return store.put(StateKind.LIBRARY, entries);
    }

    /** Adds the libraries that were loaded from other files. Deletes those that the cluster has deleted long ago. */
    void adoptLoadedLibraries() {
        List<LibraryAnnouncement> loaded = scripts.functions().announcements();
        StateDocument document = put(loaded).after();
        for (LibraryAnnouncement each : loaded) {
            if (!each.isDeletion() && document.get(StateKind.LIBRARY, each.name()) == null) {
                apply(each.name(), StateEntry.of(each.version() + 1, null));
            }
        }
    }

    /** Applies changes of the document. Compiles scripts, so the caller must not hold the monitor of the store. */
    void follow(StateChange change) {
        List<Map.Entry<String, StateEntry>> libraries = new ArrayList<>();
        for (String name : change.names(StateKind.LIBRARY)) {
            StateEntry old = change.before().get(StateKind.LIBRARY, name);
            StateEntry entry = change.after().get(StateKind.LIBRARY, name);
            if (entry != null) {
                libraries.add(Map.entry(name, entry));
            } else if (old != null && !old.isDeletion()) {
                libraries.add(Map.entry(name, StateEntry.of(old.version() + 1, null)));
            }
        }
        libraries.sort(Map.Entry.comparingByValue());
        libraries.forEach(each -> apply(each.getKey(), each.getValue()));
        Set<String> digests = change.names(StateKind.SCRIPT);
        if (digests.contains(FLUSH) && change.after().get(StateKind.SCRIPT, FLUSH) != null) {
            scripts.cache().flushEvaluated();
        }
        digests.stream()
                .filter(name -> !name.equals(FLUSH))
                .forEach(sha1 -> followScript(sha1, digests.contains(FLUSH)));
    }

    private void apply(String name, StateEntry entry) {
        LibraryAnnouncement change = new LibraryAnnouncement(name, entry.version(), entry.bytes(), true);
        scripts.libraryChanges().follow(change);
        aof.accept(change);
    }

    private void followScript(String sha1, boolean isFlush) {
        StateEntry entry = store.document().get(StateKind.SCRIPT, sha1);
        if (entry == null) {
            if (isFlush) {
                scripts.cache().unload(sha1);
            } else { // it has made room for newer ones, but clients may still use it
                scripts.cache().makeEvictable(sha1);
            }
            return;
        }
        try {
            scripts.cache().define(entry.bytes(), true);
        } catch (ScriptException e) {
            log.warn("The script {} of another node can't be loaded here: {}", sha1, e.getMessage());
        }
    }
}
