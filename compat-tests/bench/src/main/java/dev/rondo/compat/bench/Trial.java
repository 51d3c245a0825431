package dev.rondo.compat.bench;

import java.util.Locale;

/** A load, and the clients that send it. The command line names it as {@code LOAD} or {@code LOAD:CLIENTS}. */
record Trial(Kind kind, Clients clients) {
    private static final int SMALL_BYTES = 100;
    private static final int EVICTING_BYTES = 1000;
    /** So many that nearly every SET has a new key. */
    private static final int EVICTING_KEYS = 100_000_000;

    enum Kind {
        SET("SET", Clients.PLAIN),
        GET("GET", Clients.PLAIN),
        LARGE("SET of 100 KB", Clients.PLAIN),
        EVICTION("SET that evicts", Clients.PIPELINED),
        SCRIPT("job as a script", Clients.PLAIN),
        SESSIONS("sessions", Clients.SHARED),
        QUEUE("job queue", Clients.SHARED),
        LEADERBOARD("leaderboard", Clients.SHARED),
        CACHE("full cache", Clients.SHARED);

        private final String title;
        private final Clients usualClients;

        Kind(String title, Clients usualClients) {
            this.title = title;
            this.usualClients = usualClients;
        }
    }

    /** The sizes of all loads of a run. */
    record Sizes(long memoryBytes, int keys) {}

    /** Throws {@link IllegalArgumentException} for an unknown name. */
    static Trial parse(String text) {
        String[] words = text.toUpperCase(Locale.ROOT).split(":", 2);
        Kind kind = Kind.valueOf(words[0]);
        Trial trial = new Trial(kind, words.length == 1 ? kind.usualClients : Clients.valueOf(words[1]));
        if (trial.clients == Clients.LIBRARY && !trial.usesSmallStrings()) {
            throw new IllegalArgumentException("a library sends only set and get");
        }
        return trial;
    }

    String title() {
        return kind.title + ", " + clients.title();
    }

    /** Such loads have the same keys, so one can leave them to the next. */
    boolean usesSmallStrings() {
        return kind == Kind.SET || kind == Kind.GET;
    }

    String evictionPolicy() {
        return kind == Kind.CACHE || kind == Kind.EVICTION ? "allkeys-lru" : "noeviction";
    }

    /** @param hasKeys whether an earlier load has left the keys of this one */
    Load newLoad(Sizes sizes, boolean hasKeys) {
        int largeKeys = (int) (sizes.memoryBytes / 2 / Load.MAX_VALUE_BYTES);
        return switch (kind) {
            case SET, GET -> new StringLoad(kind.name(), sizes.keys, SMALL_BYTES, hasKeys ? 0 : sizes.keys);
            case LARGE -> new StringLoad("SET", largeKeys, Load.MAX_VALUE_BYTES, largeKeys);
            case EVICTION ->
                new StringLoad("SET", EVICTING_KEYS, EVICTING_BYTES, (int) (sizes.memoryBytes / EVICTING_BYTES));
            case SCRIPT -> new ScriptLoad();
            case SESSIONS -> new SessionLoad();
            case QUEUE -> new QueueLoad();
            case LEADERBOARD -> new LeaderboardLoad();
            case CACHE -> new CacheLoad(CacheLoad.Kind.MIXED, sizes.memoryBytes);
        };
    }
}
