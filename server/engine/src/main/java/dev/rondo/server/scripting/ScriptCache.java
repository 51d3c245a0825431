package dev.rondo.server.scripting;

import dev.rondo.lua.MemoryGauge;
import dev.rondo.server.encoding.HashTable;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that a node knows, by digest. Scripts from SCRIPT LOAD stay. Of the scripts from EVAL, the least recently
 * used ones are evicted. Thread-safe.
 */
public final class ScriptCache {
    /** Maximum number of scripts from EVAL, as in Redis 7.4. */
    public static final int MAX_EVALUATED = 500;

    /** All scripts from EVAL together may use this fraction of the heap: 1/64. */
    private static final int PARTS_OF_HEAP = 64;

    private static final int BYTES_PER_SCRIPT = 200; // approximate overhead, besides text and code

    /** A script, and its size including the compiled code. */
    private static final class Cached extends HashTable.Node<Cached> {
        private final Script script;
        private final long sizeBytes;

        Cached(Script script) {
            super(script.body());
            this.script = script;
            this.sizeBytes = script.body().length + MemoryGauge.measure(script.code()) + BYTES_PER_SCRIPT;
        }
    }

    /** Learns of the scripts from EVAL. Called without the monitor of the cache, and must not block. */
    public interface Listener {
        default void added(byte[] body) {}

        default void flushed() {}
    }

    private final long maxEvaluatedBytes;
    private final Map<String, Cached> loaded = new HashMap<>();
    private final LinkedHashMap<String, Cached> evaluated = new LinkedHashMap<>(16, 0.75f, true);
    /** All scripts by their text, for lookups without a digest. */
    private final HashTable<Cached> byText = new HashTable<>();

    private final ScriptSources sources;
    private long loadedBytes;
    private long evaluatedBytes;
    private long evicted;
    private volatile Listener listener = new Listener() {};

    public ScriptCache() {
        this(Runtime.getRuntime().maxMemory() / PARTS_OF_HEAP);
    }

    /**
     * Creates a cache in which the scripts from EVAL may use {@code maxEvaluatedBytes} bytes. One script always stays.
     */
    ScriptCache(long maxEvaluatedBytes) {
        this.maxEvaluatedBytes = maxEvaluatedBytes;
        this.sources = new ScriptSources(maxEvaluatedBytes);
    }

    /** Returns the script with a digest, ignoring case; null if it is unknown. */
    public synchronized @Nullable Script find(String sha1) {
        String key = sha1.toLowerCase(Locale.ROOT);
        Cached cached = loaded.get(key);
        Cached found = cached != null ? cached : evaluated.get(key);
        return found == null ? null : found.script;
    }

    /**
     * Returns the script with a text. Adds it to the cache if it is new.
     *
     * @param stays whether to protect the script from eviction
     */
    public Script define(byte[] body, boolean stays) throws ScriptException {
        Script same = stays ? null : find(body);
        if (same != null) {
            return same;
        }
        String sha1 = RedisLibrary.sha1(body);
        Script known = find(sha1);
        if (known != null && !stays) {
            return known;
        }
        Script script = known != null ? known : Script.of(sha1, body);
        add(script, stays);
        if (!stays) {
            listener.added(body);
        }
        return script;
    }

    /** Returns the script with a text; null if it is unknown. */
    public synchronized @Nullable Script find(byte[] body) {
        Cached cached = byText.find(body);
        if (cached == null) {
            return null;
        }
        evaluated.get(cached.script.sha1()); // marks the script as recently used
        return cached.script;
    }

    /** Adds a script. It stays until a flush or, unless {@code stays} is true, until other scripts need the space. */
    private synchronized void add(Script script, boolean stays) {
        Cached cached = new Cached(script);
        forget(evaluated.get(script.sha1()));
        if (loaded.containsKey(script.sha1())) {
            return;
        }
        byText.add(cached);
        if (stays) {
            loaded.put(script.sha1(), cached);
            loadedBytes += cached.sizeBytes;
            return;
        }
        evaluated.put(script.sha1(), cached);
        evaluatedBytes += cached.sizeBytes;
        while (evaluated.size() > MAX_EVALUATED || evaluatedBytes > maxEvaluatedBytes && evaluated.size() > 1) {
            forget(evaluated.firstEntry().getValue());
            evicted++;
        }
    }

    private void forget(@Nullable Cached cached) {
        if (cached != null) {
            evaluated.remove(cached.script.sha1());
            byText.remove(cached.script.body());
            evaluatedBytes -= cached.sizeBytes;
        }
    }

    /** Forgets a script from SCRIPT LOAD. */
    public synchronized void unload(String sha1) {
        Cached cached = loaded.remove(sha1);
        if (cached != null) {
            byText.remove(cached.script.body());
            loadedBytes -= cached.sizeBytes;
        }
    }

    /** Treats a script from SCRIPT LOAD like one from EVAL from now on. */
    public synchronized void makeEvictable(String sha1) {
        Cached cached = loaded.get(sha1);
        if (cached != null) {
            unload(sha1);
            add(cached.script, false);
        }
    }

    /** Keeps the text of a script that another node has run, without compiling it. */
    public void keepSource(byte[] body) {
        String sha1 = RedisLibrary.sha1(body);
        synchronized (this) {
            sources.add(sha1, body);
        }
    }

    /** Returns the text of the script with a digest, compiled or not; null if it is unknown. */
    public synchronized byte @Nullable [] source(String sha1) {
        Script script = find(sha1);
        return script != null ? script.body() : sources.find(sha1.toLowerCase(Locale.ROOT));
    }

    /** Forgets all scripts except those from SCRIPT LOAD. */
    public synchronized void flushEvaluated() {
        sources.clear();
        List.copyOf(evaluated.values()).forEach(this::forget);
    }

    /** Forgets every script. */
    public void flush() {
        clear();
        listener.flushed();
    }

    private synchronized void clear() {
        sources.clear();
        loaded.clear();
        evaluated.clear();
        byText.clear();
        loadedBytes = 0;
        evaluatedBytes = 0;
    }

    /** The texts of the scripts from EVAL, the least recently used one first. */
    public synchronized List<byte[]> evaluatedBodies() {
        return evaluated.values().stream().map(each -> each.script.body()).toList();
    }

    public void listener(Listener newListener) {
        listener = newListener;
    }

    public synchronized int size() {
        return loaded.size() + evaluated.size();
    }

    /** Returns the memory of the scripts in bytes. */
    public synchronized long bytes() {
        return loadedBytes + evaluatedBytes + sources.bytes();
    }

    /** Returns the number of evicted scripts. */
    public synchronized long evicted() {
        return evicted;
    }
}
