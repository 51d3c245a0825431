package dev.rondo.compat.bench;

/**
 * Reliable job queues. A job is a hash, and its number moves from a list of waiting jobs to one of active jobs. Each
 * user adds some jobs to its queue, and then finishes as many. So no user finds its queue empty.
 */
final class QueueLoad implements Load {
    private static final int QUEUES = 16;
    private static final int JOB_BYTES = 300;
    private static final int BURST = 100;

    private enum Step {
        STORE,
        PUSH,
        TAKE,
        READ,
        ACKNOWLEDGE,
        DELETE
    }

    private int users;
    private long jobs;

    @Override
    public User newUser() {
        return new Worker("{queue" + users++ % QUEUES + "}:");
    }

    private final class Worker implements User {
        private final String queue;
        private Step step = Step.STORE;
        private String job = "";
        private int added;

        Worker(String queue) {
            this.queue = queue;
        }

        @Override
        public Request next(Answer last) {
            if (last.isNull()) {
                throw new IllegalStateException(queue + " has lost a job");
            }
            return switch (step) {
                case STORE -> {
                    job = Long.toString(jobs++);
                    yield then(Step.PUSH, "HSET", queue + job, "name", "mail", "data")
                            .withValue(JOB_BYTES);
                }
                case PUSH -> then(++added < BURST ? Step.STORE : Step.TAKE, "LPUSH", queue + "waiting", job);
                case TAKE -> then(Step.READ, "LMOVE", queue + "waiting", queue + "active", "RIGHT", "LEFT");
                case READ -> {
                    job = last.text();
                    yield then(Step.ACKNOWLEDGE, "HGETALL", queue + job);
                }
                case ACKNOWLEDGE -> then(Step.DELETE, "LREM", queue + "active", "1", job);
                case DELETE -> then(--added > 0 ? Step.TAKE : Step.STORE, "DEL", queue + job);
            };
        }

        private Request then(Step next, String... words) {
            step = next;
            return Request.of(words);
        }
    }
}
