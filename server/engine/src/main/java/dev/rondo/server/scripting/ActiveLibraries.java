package dev.rondo.server.scripting;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The libraries that clients can see, with their functions by name. The time for a change does not depend on the number
 * of libraries. Thread-safe: a reader never sees half of a change.
 */
final class ActiveLibraries {
    private record Owned(String library, LibraryFunction function) {}

    private final Map<String, FunctionLibrary> libraries = new LinkedHashMap<>();
    private final Map<String, Owned> functions = new HashMap<>(); // by name in lower case
    private long codeBytes;

    static ActiveLibraries of(Collection<FunctionLibrary> libraries) {
        ActiveLibraries active = new ActiveLibraries();
        libraries.forEach(active::put);
        return active;
    }

    private static String keyOf(String function) {
        return function.toLowerCase(Locale.ROOT);
    }

    /** Returns the libraries, the latest one last. */
    synchronized List<FunctionLibrary> all() {
        return List.copyOf(libraries.values());
    }

    synchronized @Nullable FunctionLibrary library(String name) {
        return libraries.get(name);
    }

    /** Returns the function with a name, ignoring case; null if there is none. */
    synchronized @Nullable LibraryFunction function(String name) {
        Owned owned = functions.get(keyOf(name));
        return owned == null ? null : owned.function;
    }

    /** Bytes of the source code of all libraries. */
    synchronized long codeBytes() {
        return codeBytes;
    }

    synchronized int libraryCount() {
        return libraries.size();
    }

    synchronized int functionCount() {
        return functions.size();
    }

    /** Returns the first function name of a library that a library with another name has too; null if there is none. */
    synchronized @Nullable String takenName(FunctionLibrary library) {
        for (String name : library.functions().keySet()) {
            Owned owned = functions.get(keyOf(name));
            if (owned != null && !owned.library.equals(library.name())) {
                return name;
            }
        }
        return null;
    }

    /** Adds a library as the latest one. It replaces a library of the same name. */
    synchronized void put(FunctionLibrary library) {
        remove(library.name());
        libraries.put(library.name(), library);
        codeBytes += library.code().length;
        library.functions()
                .forEach((name, function) -> functions.put(keyOf(name), new Owned(library.name(), function)));
    }

    synchronized void remove(String name) {
        FunctionLibrary library = libraries.remove(name);
        if (library != null) {
            codeBytes -= library.code().length;
            library.functions().keySet().forEach(function -> functions.remove(keyOf(function)));
        }
    }
}
