package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.ChildProcesses;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * A library for jobs. Its producer answers "add QUEUE JOB...", and for {@link #underLoad} also "flood".
 * Its workers print "done JOB", so the proof that a job
 * has run is outside of the server.
 *
 * <p>Between {@link #begin} and {@link #resume}, the queue "live" has a worker that waits for jobs, and the queue
 * "backlog" has jobs that wait for a worker. No job is on its way to a worker, because several libraries lose such a
 * job with any server.
 */
final class JobQueue implements Application {
    private static final int JOBS = 10;
    private static final Pattern DONE = Pattern.compile("done (\\w+-\\d+)");

    private final ClientScript producer;
    private final Function<String, ChildProcessBuilder> workerOfQueue;
    private final List<Process> workers = new ArrayList<>();
    private final Path folder = ServerProcess.newFolder("workers");
    private final Path log = folder.resolve("workers.log");
    private final List<String> expected = new ArrayList<>();
    private List<String> backlog;

    JobQueue(ChildProcessBuilder producer, Function<String, ChildProcessBuilder> workerOfQueue) {
        this.producer = ClientScript.start(producer);
        this.workerOfQueue = workerOfQueue;
        startWorker("live");
    }

    @Override
    public void begin() {
        expected.addAll(add("live", "before"));
        awaitExpected();
        backlog = add("backlog", "queued");
    }

    @Override
    public void resume() {
        expected.addAll(add("live", "after"));
        expected.addAll(backlog);
        startWorker("backlog");
    }

    @Override
    public void finish() {
        awaitExpected();
    }

    /** The jobs that have not run, and the runs of jobs that had run before. */
    record Damage(int lost, int doubled) {}

    /** Repeats an event while the workers are busy with jobs that take 50 ms. */
    Damage underLoad(int furtherWorkers, int events, int jobsPerEvent, Runnable event) throws IOException {
        IntStream.range(0, furtherWorkers).forEach(i -> startWorker("live"));
        for (int i = 0; i < events; i++) {
            String jobs = IntStream.range(i * jobsPerEvent, (i + 1) * jobsPerEvent)
                    .mapToObj(number -> "slow-" + number)
                    .collect(Collectors.joining(" "));
            int earlier = done().size();
            assertEquals("OK", producer.ask("flood live " + jobs));
            Awaitility.await().atMost(Duration.ofSeconds(90)).until(() -> done().size() > earlier);
            event.run();
        }
        AtomicInteger seen = new AtomicInteger();
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(10))
                .until(() -> seen.getAndSet(done().size()) == seen.get());
        List<String> done = done();
        int distinct = Set.copyOf(done).size();
        return new Damage(events * jobsPerEvent - distinct, done.size() - distinct);
    }

    private List<String> done() throws IOException {
        return DONE.matcher(Files.readString(log))
                .results()
                .map(job -> job.group(1))
                .sorted()
                .toList();
    }

    private List<String> add(String queue, String batch) {
        List<String> jobs =
                IntStream.range(0, JOBS).mapToObj(i -> batch + "-" + i).toList();
        assertEquals("OK", producer.ask("add " + queue + " " + String.join(" ", jobs)));
        return jobs;
    }

    private void startWorker(String queue) {
        try {
            workers.add(workerOfQueue
                    .apply(queue)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until each expected job has run exactly once. */
    private void awaitExpected() {
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .failFast(() -> {
                    boolean areAlive = workers.stream().allMatch(Process::isAlive);
                    String output = Files.readString(log);
                    assertTrue(areAlive && !output.contains("CROSSSLOT"), output);
                })
                .untilAsserted(() -> assertEquals(expected.stream().sorted().toList(), done(), Files.readString(log)));
    }

    @Override
    public void close() {
        producer.close();
        workers.forEach(worker -> ChildProcesses.killWithDescendants(worker.toHandle()));
        ServerProcess.removeFolder(folder);
    }
}
