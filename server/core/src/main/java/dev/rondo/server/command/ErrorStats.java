package dev.rondo.server.command;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts error replies by their code (INFO errorstats). Thread-safe and bounded. */
public final class ErrorStats {
    /** Maximum number of codes, as in Redis. Further codes, which only scripts can cause, are not counted. */
    private static final int MAX_CODES = 128;
    /** As in Redis, an error that does not begin with a code of at most this length and a blank counts as ERR. */
    private static final int MAX_CODE_LENGTH = 30;

    private final Map<String, LongAdder> byCode = new ConcurrentHashMap<>();

    /** Counts an error such as "ERR syntax error". */
    public void count(String error) {
        int blank = error.indexOf(' ');
        String code = blank < 0 || blank > MAX_CODE_LENGTH ? "ERR" : error.substring(0, blank);
        LongAdder counter = byCode.get(code);
        if (counter == null && byCode.size() < MAX_CODES) {
            counter = byCode.computeIfAbsent(code, c -> new LongAdder());
        }
        if (counter != null) {
            counter.increment();
        }
    }

    /** The counts, sorted by code. */
    public Map<String, Long> counts() {
        Map<String, Long> result = new TreeMap<>();
        byCode.forEach((code, count) -> result.put(code, count.sum()));
        return result;
    }

    public void reset() {
        byCode.clear();
    }
}
