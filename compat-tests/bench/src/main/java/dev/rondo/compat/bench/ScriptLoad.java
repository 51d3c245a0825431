package dev.rondo.compat.bench;

import dev.rondo.server.acl.User;
import dev.rondo.server.resp.Ascii;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Jobs as BullMQ keeps them. One call of a Lua script adds a job to a queue, and finishes the oldest one. */
final class ScriptLoad implements Load {
    private static final int QUEUES = 16;
    private static final int JOB_BYTES = 100;
    private static final String SCRIPT = """
            local queue, job = KEYS[1], ARGV[1]
            redis.call('HSET', queue .. job, 'data', ARGV[2], 'options', cmsgpack.pack({attempts = 3, id = job}))
            redis.call('LPUSH', queue .. 'waiting', job)
            redis.call('XADD', queue .. 'events', 'MAXLEN', '~', 1000, '*', 'event', 'added', 'job', job)
            return redis.call('DEL', queue .. redis.call('RPOP', queue .. 'waiting'))
            """;
    private static final String SHA = sha1(SCRIPT);

    private int users;
    private long jobs;

    private static String sha1(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(Ascii.bytes(text)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public User newUser() {
        return new Worker("{queue" + users++ % QUEUES + "}:");
    }

    private final class Worker implements User {
        private final String queue;
        private boolean hasSentScript;

        Worker(String queue) {
            this.queue = queue;
        }

        @Override
        public Request next(Answer last) {
            String job = Long.toString(jobs++);
            Request call = hasSentScript
                    ? Request.of("EVALSHA", SHA, "1", queue, job)
                    : Request.of("EVAL", SCRIPT, "1", queue, job);
            hasSentScript = true;
            return call.withValue(JOB_BYTES);
        }
    }
}
