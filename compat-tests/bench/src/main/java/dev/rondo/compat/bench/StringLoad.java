package dev.rondo.compat.bench;

import java.util.SplittableRandom;

/** Fills a server with strings. Then it only writes or only reads random ones. The keys are in all slots. */
final class StringLoad implements Load {
    private final SplittableRandom random = new SplittableRandom(1);
    private final String command;
    private final int keys;
    private final int valueBytes;
    private int unwritten;
    private long reads;
    private long hits;

    /**
     * @param command "SET", "SETEX" or "GET"
     * @param fillKeys how many of the keys it writes first, once each
     */
    StringLoad(String command, int keys, int valueBytes, int fillKeys) {
        this.command = command;
        this.keys = keys;
        this.valueBytes = valueBytes;
        unwritten = fillKeys;
    }

    @Override
    public boolean isFilled() {
        return unwritten == 0;
    }

    @Override
    public Hits hits() {
        return new Hits(hits, reads);
    }

    @Override
    public User newUser() {
        return new StringUser();
    }

    private final class StringUser implements User {
        private boolean isReading;

        @Override
        public Request next(Answer last) {
            if (isReading) {
                reads++;
                hits += last.size() == valueBytes ? 1 : 0;
            }
            isReading = isFilled() && command.equals("GET");
            String key = "key:" + (isFilled() ? random.nextInt(keys) : --unwritten);
            if (isReading) {
                return Request.of("GET", key);
            }
            Request write = command.equals("SETEX") ? Request.of("SETEX", key, "86400") : Request.of("SET", key);
            return write.withValue(valueBytes);
        }
    }
}
