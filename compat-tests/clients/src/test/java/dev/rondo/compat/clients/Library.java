package dev.rondo.compat.clients;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import java.util.List;

/** The rows of the README's table of applications. */
enum Library {
    SIDEKIQ("Sidekiq"),
    CELERY("Celery"),
    RQ("RQ"),
    BULLMQ("BullMQ"),
    LARAVEL_QUEUE("Laravel's queue"),
    LARAVEL_CACHE("Laravel's cache"),
    DJANGO_CACHE("Django's cache"),
    SPRING_SESSION("Spring Session");

    final String title;

    Library(String title) {
        this.title = title;
    }

    /** Starts an application that uses this library, and does not wait for it. */
    Application start(int port) {
        String url = "redis://127.0.0.1:" + port;
        return switch (this) {
            case SIDEKIQ ->
                new JobQueue(
                        program(url, "ruby", "ruby", "sidekiq_app.rb"),
                        queue -> program(
                                url,
                                "ruby",
                                "sidekiq",
                                "-r./sidekiq_app.rb",
                                "-q",
                                queue + "-high",
                                "-q",
                                queue + "-low"));
            case CELERY ->
                new JobQueue(
                        python(url, "celery_app.py"),
                        queue -> python(url, "-m", "celery", "-A", "celery_app", "worker", "-Q", queue, "-n", queue));
            case RQ ->
                new JobQueue(
                        python(url, "rq_app.py"),
                        queue -> python(url, "-c", "import rq.cli; rq.cli.main()", "worker", "--url", url, queue));
            case BULLMQ ->
                new JobQueue(
                        program(url, "node", "node", "bullmq-app.mjs"),
                        queue -> program(url, "node", "node", "bullmq-app.mjs", queue));
            case LARAVEL_QUEUE -> new JobQueue(laravel(url), queue -> laravel(url, queue));
            case LARAVEL_CACHE -> new Cache(ClientScript.start(laravel(url)));
            case DJANGO_CACHE -> new Cache(ClientScript.start(python(url, "django_app.py")));
            case SPRING_SESSION -> new Sessions(port);
        };
    }

    private static ChildProcessBuilder python(String url, String... arguments) {
        return program(url, "python", ChildProcessBuilder.PYTHON, arguments);
    }

    private static ChildProcessBuilder laravel(String url, String... arguments) {
        ChildProcessBuilder php = program(url, "php", "php", "laravel_app.php");
        php.command().addAll(List.of(arguments));
        return php;
    }

    /**
     * Users run applications and nodes on different machines. Here, a dozen interpreters start at once, and would keep
     * the primary from its cores until another node takes over. So the nodes come first.
     */
    private static ChildProcessBuilder program(String url, String folder, String program, String... arguments) {
        ChildProcessBuilder builder = ClientScript.program(folder, program, arguments);
        builder.command().addAll(0, List.of("nice", "-n", "10"));
        builder.environment().put("REDIS_URL", url);
        return builder;
    }
}
