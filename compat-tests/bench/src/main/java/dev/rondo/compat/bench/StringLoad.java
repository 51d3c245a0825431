package dev.rondo.compat.bench;

import java.util.SplittableRandom;

/** Writes each key once, with 100 bytes. Then it only writes or only reads random ones. The keys are in all slots. */
final class StringLoad implements Load {
    private static final int VALUE_BYTES = 100;

    private final SplittableRandom random = new SplittableRandom(1);
    private final String command;
    private final int keys;
    private int written;

    /** @param command "SET", "SETEX" or "GET" */
    StringLoad(String command, int keys) {
        this.command = command;
        this.keys = keys;
    }

    @Override
    public boolean isFilled() {
        return written == keys;
    }

    @Override
    public User newUser() {
        return last -> {
            if (isFilled() && command.equals("GET")) {
                return Request.of("GET", "key:" + random.nextInt(keys));
            }
            String key = "key:" + (isFilled() ? random.nextInt(keys) : written++);
            Request write = command.equals("SETEX") ? Request.of("SETEX", key, "86400") : Request.of("SET", key);
            return write.withValue(VALUE_BYTES);
        };
    }
}
