package dev.rondo.server.scripting;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The function libraries of a node. They have their own interpreter, which keeps their data between calls.
 *
 * <p>When a client changes a library on this node, the node announces the change to the other nodes. It also applies
 * the changes that other nodes announce. Nodes that have received the same changes have the same libraries, whatever
 * the order of the changes:
 *
 * <ul>
 *   <li>For each name, the latest change wins.
 *   <li>Two libraries with a function of the same name can only be loaded on two nodes at the same time. Then the later
 *       library is active, and the other one is <em>overruled</em>: clients can't see it, and the next change by a
 *       client deletes it.
 * </ul>
 *
 * <p>Clients of Redis Cluster make every change on every node. So if another node has already announced a change, the
 * first request for the same change still succeeds here. A second request is an error of the client.
 *
 * <p>One thread changes and calls the libraries. Any thread may read which libraries exist.
 */
public final class FunctionLibraries {
    /** What happens to the existing libraries when others are restored. */
    public enum Restoring {
        FLUSH,
        APPEND,
        REPLACE
    }

    /** A library, with the memory that its functions and their data took when it was loaded. */
    private record Known(FunctionLibrary library, long sizeBytes) {}

    private static final Logger log = LoggerFactory.getLogger(FunctionLibraries.class);
    /** Maximum number of remembered deletions. They prevent a node that was away from restoring a deleted library. */
    static final int MAX_DELETIONS = 1000;

    /**
     * Maximum time to run the code of a library that another node has loaded within the normal limit. This node may be
     * slower or pause in the meantime, and must not miss the library because of that. After a longer pause, the other
     * nodes send the library again.
     */
    private static final long MAX_TAKING_MS = 10_000;

    private static final int VERSION_COUNTER_BITS = 16;

    private final NodeRuntime runtime;
    private final LongSupplier nowMs;
    private volatile Consumer<LibraryAnnouncement> announcement = announced -> {};
    /** The latest change of each name. Changes, and reads by other threads, hold its lock. */
    private final Map<String, LibraryAnnouncement> history = new LinkedHashMap<>();
    /** The names of deleted libraries. The oldest deletion comes first. */
    private final SequencedSet<String> deleted = new LinkedHashSet<>();
    /** All libraries, including overruled ones. */
    private final Map<String, Known> known = new HashMap<>();

    private long lastVersion;
    private @Nullable Interpreter interpreter; // null until the first library is loaded
    private volatile ActiveLibraries active = new ActiveLibraries();
    private long knownBytes;
    private volatile long memoryBytes;

    public FunctionLibraries(NodeRuntime runtime, LongSupplier nowMs) {
        this.runtime = runtime;
        this.nowMs = nowMs;
    }

    /** Sets the callback that announces the changes made on this node. */
    public void announceTo(Consumer<LibraryAnnouncement> others) {
        announcement = others;
    }

    // ---- any thread ----

    /** Returns the latest change of each name, for a node that may have missed some. */
    public List<LibraryAnnouncement> announcements() {
        synchronized (history) {
            return List.copyOf(history.values());
        }
    }

    /** Returns the libraries in the order in which they were loaded. */
    public List<FunctionLibrary> all() {
        return active.all();
    }

    /** Returns the function with a name, ignoring case; null if there is none. */
    public @Nullable LibraryFunction find(String function) {
        return active.function(function);
    }

    public int functionCount() {
        return active.functionCount();
    }

    /** Returns the size of the libraries' code in bytes. */
    public long codeBytes() {
        return active.codeBytes();
    }

    /** Returns the memory of the libraries without their code in bytes, as measured when each was loaded. */
    public long memoryBytes() {
        return memoryBytes;
    }

    // ---- the thread that has the interpreter ----

    /** Loads a library and returns its name. */
    public String load(byte[] code, boolean replaces) throws ScriptException {
        String name = FunctionLibrary.metadata(code).name();
        if (isRepeated(name, code)) {
            confirm(List.of(name));
        } else {
            set(name, check(code, replaces, active));
        }
        return name;
    }

    /** Whether this is the first request on this node for a change that another node has announced. */
    private boolean isRepeated(String name, byte[] code) {
        LibraryAnnouncement last = history.get(name);
        return last != null
                && last.isForeign()
                && last.isSame(code)
                && last.isDeletion() == (active.library(name) == null);
    }

    /** Records that a client has requested the last changes of these libraries on this node, too. */
    private void confirm(Collection<String> names) {
        synchronized (history) {
            names.forEach(name -> history.computeIfPresent(name, (same, announced) -> announced.asOwn()));
        }
    }

    /** Returns the library of a client, if it fits to the others. A library that is being replaced does not count. */
    private FunctionLibrary check(byte[] code, boolean replaces, ActiveLibraries others) throws ScriptException {
        String name = FunctionLibrary.metadata(code).name();
        if (others.library(name) != null && !replaces) {
            throw new ScriptException("Library '" + name + "' already exists");
        }
        FunctionLibrary library = interpret(code, Interpreter.MAX_LOADING_MS);
        String taken = others.takenName(library);
        if (taken != null) {
            throw new ScriptException("Function " + taken + " already exists");
        }
        return library;
    }

    private FunctionLibrary interpret(byte[] code, long maxMs) throws ScriptException {
        FunctionLibrary.Metadata metadata = FunctionLibrary.metadata(code);
        Map<String, LibraryFunction> functions = interpreter().loadLibrary(code, metadata.codeFrom(), maxMs);
        if (functions.isEmpty()) {
            throw new ScriptException("No functions registered");
        }
        return new FunctionLibrary(metadata.name(), code, functions);
    }

    /** Applies a change that another node has announced, if it is newer than the last known one. */
    public void take(LibraryAnnouncement announced) {
        LibraryAnnouncement last = history.get(announced.name());
        if (last != null && LibraryAnnouncement.LATEST_FIRST.compare(last, announced) <= 0) {
            return;
        }
        boolean isSame = last != null && last.isSame(announced.code());
        FunctionLibrary library = null;
        try {
            if (!announced.isDeletion()) {
                Known old = known.get(announced.name());
                library = isSame && old != null ? old.library : interpret(announced.code(), MAX_TAKING_MS);
            }
        } catch (ScriptException e) {
            log.warn("The library {} of another node can't be loaded here: {}", announced.name(), e.getMessage());
            return;
        }
        boolean isLatest = announced.version() > lastVersion;
        lastVersion = Math.max(lastVersion, announced.version());
        remember(last != null && isSame && !last.isForeign() ? announced.asOwn() : announced);
        Set<String> before = overruled();
        know(announced.name(), library);
        if (before.isEmpty() && (library == null || isLatest && active.takenName(library) == null)) {
            activate(announced.name(), library);
        } else {
            selectActive();
        }
        overruled().stream()
                .filter(name -> !before.contains(name))
                .forEach(name -> log.warn(
                        "The library {} is given up: another node has loaded a later one at the same time, with a"
                                + " function of the same name",
                        name));
    }

    private Set<String> overruled() {
        Set<String> names = new TreeSet<>();
        if (known.size() > active.libraryCount()) {
            names.addAll(known.keySet());
            names.removeIf(name -> active.library(name) != null);
        }
        return names;
    }

    private void remember(LibraryAnnouncement announced) {
        deleted.remove(announced.name());
        if (announced.isDeletion()) {
            deleted.add(announced.name());
        }
        synchronized (history) {
            history.remove(announced.name());
            history.put(announced.name(), announced);
            if (deleted.size() > MAX_DELETIONS) {
                String oldest = deleted.getFirst();
                deleted.remove(oldest);
                history.remove(oldest);
            }
        }
    }

    /** Replaces one library, or deletes it if there is no new one. Deletes overruled ones, and announces all that. */
    private void set(String name, @Nullable FunctionLibrary library) {
        List<LibraryAnnouncement> changes = new ArrayList<>();
        for (String other : overruled()) {
            if (!other.equals(name)) {
                changes.add(change(other, null));
            }
        }
        changes.add(change(name, library));
        activate(name, library);
        changes.forEach(announcement);
    }

    /** Replaces all known libraries and announces the changes. */
    @SuppressWarnings("ReferenceEquality")
    private void setAll(Map<String, FunctionLibrary> libraries) {
        List<LibraryAnnouncement> changes = new ArrayList<>();
        for (String name : List.copyOf(known.keySet())) {
            if (!libraries.containsKey(name)) {
                changes.add(change(name, null));
            }
        }
        libraries.forEach((name, library) -> {
            Known old = known.get(name);
            if (old == null || old.library.code() != library.code()) {
                changes.add(change(name, library));
            }
        });
        selectActive();
        changes.forEach(announcement);
    }

    /** Records the change of a client, which is not active yet. Without a library, it is a deletion. */
    private LibraryAnnouncement change(String name, @Nullable FunctionLibrary library) {
        lastVersion = Math.max(lastVersion + 1, nowMs.getAsLong() << VERSION_COUNTER_BITS);
        LibraryAnnouncement announced =
                new LibraryAnnouncement(name, lastVersion, library == null ? new byte[0] : library.code(), false);
        know(name, library);
        remember(announced);
        return announced;
    }

    private void know(String name, @Nullable FunctionLibrary library) {
        long sizeBytes = library == null ? 0 : interpreter().sizeBytes(library);
        Known old = library == null ? known.remove(name) : known.put(name, new Known(library, sizeBytes));
        knownBytes += sizeBytes - (old == null ? 0 : old.sizeBytes);
        memoryBytes = known.isEmpty() ? 0 : knownBytes + interpreter().libraryGlobalsBytes();
    }

    /** Shows clients a change that neither overrules a library nor frees an overruled one. */
    private void activate(String name, @Nullable FunctionLibrary library) {
        if (library == null) {
            active.remove(name);
        } else {
            active.put(library);
        }
    }

    /** Selects the active libraries anew. Starts with the latest one, and skips those with taken function names. */
    private void selectActive() {
        List<FunctionLibrary> latestFirst = new ArrayList<>();
        known.values().forEach(each -> latestFirst.add(each.library));
        latestFirst.sort(Comparator.comparing(
                library -> Objects.requireNonNull(history.get(library.name())), LibraryAnnouncement.LATEST_FIRST));
        ActiveLibraries later = new ActiveLibraries();
        Deque<FunctionLibrary> selected = new ArrayDeque<>();
        for (FunctionLibrary library : latestFirst) {
            if (later.takenName(library) == null) {
                later.put(library);
                selected.addFirst(library);
            }
        }
        active = ActiveLibraries.of(selected);
    }

    public void delete(String name) throws ScriptException {
        if (active.library(name) != null) {
            set(name, null);
        } else if (isRepeated(name, new byte[0])) {
            confirm(List.of(name));
        } else {
            throw new ScriptException("Library not found");
        }
    }

    public void flush() {
        setAll(Map.of());
        confirm(history.keySet());
    }

    /** Loads several libraries, all of them or none. */
    public void restore(List<byte[]> codes, Restoring how) throws ScriptException {
        ActiveLibraries draft = ActiveLibraries.of(how == Restoring.FLUSH ? List.of() : all());
        Map<String, FunctionLibrary> libraries = new LinkedHashMap<>(); // a replaced library keeps its place here
        draft.all().forEach(library -> libraries.put(library.name(), library));
        Set<String> names = new HashSet<>();
        for (byte[] code : codes) {
            String name = FunctionLibrary.metadata(code).name();
            boolean again = !names.add(name);
            FunctionLibrary library;
            if (!again && isRepeated(name, code)) {
                library = Objects.requireNonNull(active.library(name));
            } else if (libraries.containsKey(name) && !again && how != Restoring.REPLACE) {
                throw new ScriptException("Library " + name + " already exists");
            } else {
                library = check(code, !again && how == Restoring.REPLACE, draft);
            }
            draft.put(library);
            libraries.put(name, library);
        }
        setAll(libraries);
        confirm(how == Restoring.FLUSH ? history.keySet() : names);
    }

    /** Runs a function; see {@link Interpreter#run}. */
    public void call(LibraryFunction function, byte[][] arguments, int keys, ScriptHost host, ReplyWriter reply) {
        interpreter().call(function, arguments, keys, host, reply);
    }

    private Interpreter interpreter() {
        if (interpreter == null) {
            interpreter = Interpreter.forFunctions(runtime);
        }
        return interpreter;
    }
}
