package dev.rondo.server.scripting;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sources of scripts that other nodes have run for a gateway. They are not compiled, because event loops add them.
 * The least recently used ones are evicted, but one always stays. Guarded by its {@link ScriptCache}.
 */
final class ScriptSources {
    private final long maxBytes;
    private final Map<String, byte[]> byDigest = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    ScriptSources(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    byte @Nullable [] find(String sha1) {
        return byDigest.get(sha1);
    }

    void add(String sha1, byte[] source) {
        if (byDigest.put(sha1, source) == null) {
            bytes += source.length;
        }
        Iterator<byte[]> oldest = byDigest.values().iterator();
        while (byDigest.size() > ScriptCache.MAX_EVALUATED || bytes > maxBytes && byDigest.size() > 1) {
            bytes -= oldest.next().length;
            oldest.remove();
        }
    }

    void clear() {
        byDigest.clear();
        bytes = 0;
    }

    long bytes() {
        return bytes;
    }
}
