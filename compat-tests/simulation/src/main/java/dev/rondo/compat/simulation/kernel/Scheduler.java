package dev.rondo.compat.simulation.kernel;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs all events of one simulation, one at a time, in the order of virtual time. All chance comes from one seed.
 *
 * <p>The thread that creates the scheduler is the <em>driver</em>. It is a task of the process {@link #outside}, and
 * virtual time passes only while it waits. Meanwhile it watches that the simulation advances.
 */
public final class Scheduler implements AutoCloseable {

    /** Each reading of a clock takes this time, so that a loop with a time budget ends. */
    private static final long READING_NS = 200;

    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A task is stuck if its thread is blocked at so many looks in a row. Nothing else runs that could free it. */
    private static final int BLOCKED_LOOKS = 4;

    /** A task is stuck if it computes for so many looks. */
    private static final int BUSY_LOOKS = 120;

    /** More events than this in a virtual second mean that tasks keep one another busy for ever. */
    private static final long MAX_EVENTS_PER_SECOND = 5_000_000;

    private final SplittableRandom random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Carrier driver = new Carrier();
    private final List<Carrier> carriers = new ArrayList<>();
    private final Deque<Carrier> idle = new ArrayDeque<>();
    private final List<SimulatedProcess> processes = new ArrayList<>();
    private final SimulatedProcess outside;

    private volatile Carrier running = driver;
    private @Nullable SimulatedThread thread;
    private long nowNs;
    private long created;
    private volatile long executed; // the driver reads it while it waits
    private long second;
    private long executedBeforeSecond;
    private long trace;
    private int slowWakeUpsPerMillion;
    private @Nullable SimulationFailure failure;
    private boolean isStuck;
    private boolean isClosed;

    public Scheduler(long seed) {
        this.random = new SplittableRandom(seed);
        this.outside = new SimulatedProcess(this, "outside", () -> 0, (name, usual, least) -> usual);
        this.thread = new SimulatedThread(outside, "driver");
    }

    /** The process of the driver and of the clients. */
    public SimulatedProcess outside() {
        return outside;
    }

    /** The virtual time since the start. */
    public long nowNs() {
        return nowNs;
    }

    /** Like {@link #nowNs}, for a task that reads a clock. */
    long readClock() {
        nowNs += READING_NS;
        return nowNs;
    }

    public SplittableRandom random() {
        return random;
    }

    /** A hash of all that has happened. Two runs are the same if their traces are. */
    public long trace() {
        return trace;
    }

    /** Makes a value a part of the {@link #trace}. */
    public void record(long value) {
        trace = Long.rotateLeft(trace ^ value, 23) * 0x9E3779B97F4A7C15L;
    }

    /** Lets some threads wait for up to 20 ms for a processor, as on a busy machine. */
    public void slowWakeUps(int perMillion) {
        slowWakeUpsPerMillion = perMillion;
    }

    /** The time until a thread that was woken runs. */
    public long wakeUpNs() {
        boolean isSlow = random.nextInt(1_000_000) < slowWakeUpsPerMillion;
        return isSlow ? random.nextLong(20_000_000) : random.nextLong(2_000, 60_000);
    }

    /** The thread whose task runs now; null during an event of a device. */
    public @Nullable SimulatedThread currentThread() {
        return thread;
    }

    /** The scheduler whose events the calling thread runs; null for the driver and for all other threads. */
    public static @Nullable Scheduler current() {
        return Carrier.schedulerOfCurrentThread();
    }

    /** Ends the simulation. The driver gets the first such failure as a {@link SimulationFailure}. */
    public void fail(String message, @Nullable Throwable cause) {
        if (failure == null && !isClosed) {
            failure = new SimulationFailure(message, cause);
        }
    }

    // ---- events ----

    /** Schedules an event of a device. Its action must not wait, and must not call the code of a node. */
    public Event after(long delayNs, Runnable action) {
        return add(delayNs, null, null, action);
    }

    Event resumeAfter(long delayNs, @Nullable SimulatedProcess owner, Carrier carrier) {
        return add(delayNs, owner, carrier, () -> {});
    }

    Event add(long delayNs, @Nullable SimulatedProcess owner, @Nullable Carrier resumes, Runnable action) {
        boolean isNever = delayNs > Long.MAX_VALUE / 2;
        Event event =
                new Event(isNever ? Long.MAX_VALUE : nowNs + Math.max(0, delayNs), created++, owner, resumes, action);
        if (!isNever) {
            events.add(event);
        }
        return event;
    }

    /** Queues an event again that has waited for its paused process. */
    void requeue(Event event) {
        events.add(event);
    }

    int register(SimulatedProcess process) {
        processes.removeIf(each -> !each.isAlive());
        processes.add(process);
        return (int) created++;
    }

    /** The next event that must run, at its time; null if there is none, or if the simulation has failed. */
    private @Nullable Event next() {
        while (failure == null && !events.isEmpty()) {
            Event event = events.remove();
            if (event.action != null && (event.owner == null || event.owner.admits(event))) {
                nowNs = Math.max(nowNs, event.atNs);
                count();
                record(nowNs + (event.owner == null ? 0 : event.owner.id()));
                return event;
            }
        }
        fail("No progress: all tasks wait, and no timer is set", null);
        return null;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the carrier with the baton writes
    private void count() {
        executed++;
        if (nowNs / 1_000_000_000 > second) {
            second = nowNs / 1_000_000_000;
            executedBeforeSecond = executed;
        } else if (executed - executedBeforeSecond > MAX_EVENTS_PER_SECOND) {
            fail("No progress: more than " + MAX_EVENTS_PER_SECOND + " events in one virtual second", null);
        }
    }

    /** The work of a carrier that has no waiting task. */
    private void runEvents(Carrier self) {
        while (!isClosed) {
            Event event = next();
            Carrier successor = event == null ? driver : event.resumes;
            if (successor != null) {
                idle.push(self);
                pass(successor);
                self.awaitBaton();
            } else {
                execute(requireNonNull(event));
            }
        }
    }

    private void execute(Event event) {
        thread = null;
        try {
            requireNonNull(event.action).run();
        } catch (RuntimeException | Error e) {
            if (event.owner == null || event.owner.isAlive()) {
                fail("Uncaught in " + (event.owner == null ? "a device" : event.owner.name()) + ": " + e, e);
            }
        }
        Thread.interrupted();
        testConditions(event.owner);
    }

    private void testConditions(@Nullable SimulatedProcess of) {
        if (of != null) {
            of.testConditions();
            if (of != outside) {
                outside.testConditions();
            }
        }
    }

    private void pass(Carrier successor) {
        running = successor;
        successor.giveBaton();
    }

    // ---- tasks ----

    /** Called by a thread before it runs a task. Returns the carrier of the task. */
    Carrier begin(SimulatedThread next) {
        thread = next;
        return running;
    }

    Carrier runningCarrier() {
        return running;
    }

    /** Lets other events run until the wait of the current task is over. */
    void suspend(Wait wait) {
        Carrier self = running;
        SimulatedThread own = requireNonNull(thread, "an event of a device must not wait");
        self.isInterrupted = Thread.interrupted();
        self.wait = wait;
        testConditions(own.process());
        Carrier successor = idle.isEmpty() ? newCarrier() : idle.pop();
        pass(successor);
        if (self == driver) {
            watch();
        } else {
            self.awaitBaton();
        }
        self.wait = null;
        wait.over();
        thread = own;
        if (self.isInterrupted) {
            Thread.currentThread().interrupt();
        }
        if (self == driver && failure != null) {
            throw failure.copy();
        }
    }

    /** Throws to the driver if the simulation has failed. */
    void check() {
        if (failure != null && (isStuck || running == driver)) {
            throw failure.copy();
        }
    }

    private Carrier newCarrier() {
        Carrier carrier = new Carrier(this, this::runEvents);
        carriers.add(carrier);
        return carrier;
    }

    /** Waits for the baton. Fails if the same event runs for too long. */
    private void watch() {
        long seen = -1;
        int busyLooks = 0;
        int blockedLooks = 0;
        while (!driver.awaitBaton(LOOK_NS)) {
            Thread.State state = running.thread.getState();
            boolean isSame = seen == executed;
            seen = executed;
            busyLooks = isSame ? busyLooks + 1 : 0;
            blockedLooks = isSame && state != Thread.State.RUNNABLE ? blockedLooks + 1 : 0;
            if (busyLooks == BUSY_LOOKS
                    || blockedLooks == BLOCKED_LOOKS
                    || Thread.currentThread().isInterrupted()) {
                isStuck = true;
                failure = new SimulationFailure(describeStuckTask(state), null);
                throw failure.copy();
            }
        }
    }

    private String describeStuckTask(Thread.State state) {
        String reason = state == Thread.State.RUNNABLE
                ? "it does not end"
                : "it waits outside of the runtime, or for a lock that a waiting task holds";
        return "No progress: the task of " + thread + " is stuck, because " + reason + ":" + stackOf(running)
                + carriers.stream()
                        .filter(each -> each.wait != null)
                        .map(each -> "\nA task that waits:" + stackOf(each))
                        .collect(Collectors.joining());
    }

    private static String stackOf(Carrier carrier) {
        return Arrays.stream(carrier.thread.getStackTrace())
                .filter(frame -> !frame.getClassName().startsWith(Scheduler.class.getPackageName()))
                .map(frame -> "\n\tat " + frame)
                .collect(Collectors.joining());
    }

    /** Kills all processes, and ends the carriers. Only the driver may call it. */
    @Override
    public void close() {
        if (isStuck || isClosed) {
            return; // a carrier may still run, so nothing can be touched
        }
        failure = null;
        executedBeforeSecond = executed;
        List.copyOf(processes).forEach(SimulatedProcess::kill);
        events.removeIf(event -> event.resumes == null || event.owner != null);
        Wait last = new Wait(outside, driver, false, null);
        resumeAfter(1, null, driver);
        suspend(last);
        isClosed = true;
        idle.forEach(Carrier::giveBaton);
    }
}
