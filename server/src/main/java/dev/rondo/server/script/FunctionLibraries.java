package dev.rondo.server.script;

import dev.rondo.server.lua.MemoryGauge;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

    /**
     * All libraries at one moment.
     *
     * @param known all libraries, including overruled ones
     * @param functions by name in lower case
     */
    private record State(
            Map<String, FunctionLibrary> known,
            Map<String, FunctionLibrary> libraries,
            Map<String, LibraryFunction> functions) {
        static final State EMPTY = new State(Map.of(), Map.of(), Map.of());

        /**
         * Selects the active libraries. Starts with the latest one, and skips libraries with function names that are
         * taken.
         */
        static State of(Map<String, FunctionLibrary> known, Map<String, LibraryNews> history) {
            List<FunctionLibrary> latestFirst = new ArrayList<>(known.values());
            latestFirst.sort(Comparator.comparing(
                    library -> Objects.requireNonNull(history.get(library.name())), LibraryNews.LATEST_FIRST));
            Deque<FunctionLibrary> libraries = new ArrayDeque<>();
            Map<String, LibraryFunction> functions = new HashMap<>();
            for (FunctionLibrary library : latestFirst) {
                Map<String, LibraryFunction> own = functionsOf(List.of(library));
                if (Collections.disjoint(functions.keySet(), own.keySet())) {
                    functions.putAll(own);
                    libraries.addFirst(library);
                }
            }
            Map<String, FunctionLibrary> byName = new LinkedHashMap<>();
            libraries.forEach(library -> byName.put(library.name(), library));
            return new State(known, byName, functions);
        }
    }

    private static final Logger log = LoggerFactory.getLogger(FunctionLibraries.class);
    /** Maximum number of remembered deletions. They prevent a node that was away from restoring a deleted library. */
    public static final int MAX_DELETIONS = 1000;

    /**
     * Maximum time to run the code of a library that another node has loaded within the normal limit. This node may be
     * slower or pause in the meantime, and must not miss the library because of that. After a longer pause, the other
     * nodes send the library again.
     */
    private static final long MAX_TAKING_MS = 10_000;

    private static final int VERSION_COUNTER_BITS = 16;

    private final LongSupplier nowMs;
    private volatile Consumer<LibraryNews> announcement = news -> {};
    private volatile Map<String, LibraryNews> history = Map.of();
    private long lastVersion;
    private @Nullable Interpreter interpreter; // null until the first library is loaded
    private volatile State state = State.EMPTY;
    private volatile long memoryBytes;

    public FunctionLibraries(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    /** Sets the callback that announces the changes made on this node. */
    public void announceTo(Consumer<LibraryNews> others) {
        announcement = others;
    }

    // ---- any thread ----

    /** Returns the latest change of each name, for a node that may have missed some. */
    public List<LibraryNews> news() {
        return List.copyOf(history.values());
    }

    /** Returns the libraries in the order in which they were loaded. */
    public List<FunctionLibrary> all() {
        return List.copyOf(state.libraries.values());
    }

    /** Returns the function with a name, ignoring case; null if there is none. */
    public @Nullable LibraryFunction find(String function) {
        return state.functions.get(function.toLowerCase(Locale.ROOT));
    }

    public int functionCount() {
        return state.functions.size();
    }

    /** Returns the size of the libraries' code in bytes. */
    public long codeBytes() {
        long sum = 0;
        for (FunctionLibrary library : state.libraries.values()) {
            sum += library.code().length;
        }
        return sum;
    }

    /** Returns the memory of the libraries without their code in bytes, as measured after the last change. */
    public long memoryBytes() {
        return memoryBytes;
    }

    // ---- the thread that has the interpreter ----

    /** Loads a library and returns its name. */
    public String load(byte[] code, boolean replaces) throws ScriptException {
        Map<String, FunctionLibrary> libraries = new LinkedHashMap<>(state.libraries);
        String name = FunctionLibrary.metadata(code).name();
        if (isRepeated(name, code)) {
            confirm(List.of(name));
            return name;
        }
        load(code, replaces, libraries);
        set(libraries);
        return name;
    }

    /** Whether this is the first request on this node for a change that another node has announced. */
    private boolean isRepeated(String name, byte[] code) {
        LibraryNews last = history.get(name);
        return last != null
                && last.isForeign()
                && last.isSame(code)
                && last.isDeletion() != state.libraries.containsKey(name);
    }

    /** Records that a client has requested the last changes of these libraries on this node, too. */
    private void confirm(Collection<String> names) {
        Map<String, LibraryNews> next = new LinkedHashMap<>(history);
        names.forEach(name -> next.computeIfPresent(name, (same, news) -> news.asOwn()));
        history = Collections.unmodifiableMap(next);
    }

    private void load(byte[] code, boolean replaces, Map<String, FunctionLibrary> libraries) throws ScriptException {
        String name = FunctionLibrary.metadata(code).name();
        if (libraries.containsKey(name) && !replaces) {
            throw new ScriptException("Library '" + name + "' already exists");
        }
        FunctionLibrary library = interpret(code, Interpreter.MAX_LOADING_MS);
        checkNames(library, libraries);
        libraries.put(library.name(), library);
    }

    private FunctionLibrary interpret(byte[] code, long maxMs) throws ScriptException {
        FunctionLibrary.Metadata metadata = FunctionLibrary.metadata(code);
        Map<String, LibraryFunction> functions = interpreter().loadLibrary(code, metadata.codeFrom(), maxMs);
        if (functions.isEmpty()) {
            throw new ScriptException("No functions registered");
        }
        return new FunctionLibrary(metadata.name(), code, functions);
    }

    /**
     * Checks that no other library has a function of the same name. A library that is being replaced does not count.
     */
    private static void checkNames(FunctionLibrary library, Map<String, FunctionLibrary> libraries)
            throws ScriptException {
        Map<String, FunctionLibrary> others = new HashMap<>(libraries);
        others.remove(library.name());
        Map<String, LibraryFunction> taken = functionsOf(others.values());
        for (String name : library.functions().keySet()) {
            if (taken.containsKey(name.toLowerCase(Locale.ROOT))) {
                throw new ScriptException("Function " + name + " already exists");
            }
        }
    }

    private static Map<String, LibraryFunction> functionsOf(Collection<FunctionLibrary> libraries) {
        Map<String, LibraryFunction> functions = new HashMap<>();
        libraries.forEach(library -> library.functions()
                .forEach((name, function) -> functions.put(name.toLowerCase(Locale.ROOT), function)));
        return functions;
    }

    /** Applies a change that another node has announced, if it is newer than the last known one. */
    public void take(LibraryNews news) {
        LibraryNews last = history.get(news.name());
        if (last != null && LibraryNews.LATEST_FIRST.compare(last, news) <= 0) {
            return;
        }
        boolean isSame = last != null && last.isSame(news.code());
        Map<String, FunctionLibrary> known = new HashMap<>(state.known);
        try {
            if (news.isDeletion()) {
                known.remove(news.name());
            } else if (!isSame) {
                known.put(news.name(), interpret(news.code(), MAX_TAKING_MS));
            }
        } catch (ScriptException e) {
            log.warn("The library {} of another node can't be loaded here: {}", news.name(), e.getMessage());
            return;
        }
        lastVersion = Math.max(lastVersion, news.version());
        remember(isSame && !last.isForeign() ? news.asOwn() : news);
        Set<String> before = overruled();
        replace(known);
        overruled().stream()
                .filter(name -> !before.contains(name))
                .forEach(name -> log.warn(
                        "The library {} is given up: another node has loaded a later one at the same time, with a"
                                + " function of the same name",
                        name));
    }

    private Set<String> overruled() {
        Set<String> names = new TreeSet<>(state.known.keySet());
        names.removeAll(state.libraries.keySet());
        return names;
    }

    private void remember(LibraryNews news) {
        Map<String, LibraryNews> next = new LinkedHashMap<>(history);
        next.remove(news.name());
        next.put(news.name(), news);
        List<LibraryNews> deletions =
                next.values().stream().filter(LibraryNews::isDeletion).toList();
        if (deletions.size() > MAX_DELETIONS) {
            next.remove(deletions.get(0).name());
        }
        history = Collections.unmodifiableMap(next);
    }

    /** Replaces all known libraries and announces the changes. */
    private void set(Map<String, FunctionLibrary> libraries) {
        List<LibraryNews> changes = new ArrayList<>();
        state.known.keySet().stream()
                .filter(name -> !libraries.containsKey(name))
                .forEach(name -> changes.add(change(name, new byte[0])));
        libraries.forEach((name, library) -> {
            FunctionLibrary old = state.known.get(name);
            if (old == null || old.code() != library.code()) {
                changes.add(change(name, library.code()));
            }
        });
        changes.forEach(this::remember);
        replace(libraries);
        changes.forEach(announcement);
    }

    private LibraryNews change(String name, byte[] code) {
        lastVersion = Math.max(lastVersion + 1, nowMs.getAsLong() << VERSION_COUNTER_BITS);
        return new LibraryNews(name, lastVersion, code, false);
    }

    private void replace(Map<String, FunctionLibrary> known) {
        state = State.of(known, history);
        measure();
    }

    /** Measures all functions together, because they share the globals and the data of their libraries. */
    private void measure() {
        memoryBytes = MemoryGauge.measureTogether(state.known.values().stream()
                .flatMap(library -> library.functions().values().stream())
                .map(LibraryFunction::code)
                .toList());
    }

    public void delete(String name) throws ScriptException {
        Map<String, FunctionLibrary> libraries = new LinkedHashMap<>(state.libraries);
        if (libraries.remove(name) != null) {
            set(libraries);
        } else if (isRepeated(name, new byte[0])) {
            confirm(List.of(name));
        } else {
            throw new ScriptException("Library not found");
        }
    }

    public void flush() {
        set(Map.of());
        confirm(history.keySet());
    }

    /** Loads several libraries, all of them or none. */
    public void restore(List<byte[]> codes, Restoring how) throws ScriptException {
        Map<String, FunctionLibrary> libraries =
                new LinkedHashMap<>(how == Restoring.FLUSH ? Map.of() : state.libraries);
        Set<String> names = new HashSet<>();
        for (byte[] code : codes) {
            String name = FunctionLibrary.metadata(code).name();
            boolean again = !names.add(name);
            if (!again && isRepeated(name, code)) {
                libraries.put(name, state.libraries.get(name));
                continue;
            }
            if (libraries.containsKey(name) && !again && how != Restoring.REPLACE) {
                throw new ScriptException("Library " + name + " already exists");
            }
            load(code, !again && how == Restoring.REPLACE, libraries);
        }
        set(libraries);
        confirm(how == Restoring.FLUSH ? history.keySet() : names);
    }

    /** Runs a function; see {@link Interpreter#run}. */
    public void call(LibraryFunction function, byte[][] arguments, int keys, ScriptHost host, ReplyWriter reply) {
        interpreter().call(function, arguments, keys, host, reply);
    }

    private Interpreter interpreter() {
        if (interpreter == null) {
            interpreter = Interpreter.forFunctions();
        }
        return interpreter;
    }
}
