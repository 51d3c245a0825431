package dev.rondo.compat.checks.history;

import dev.rondo.compat.checks.history.Transaction.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Clients that run transactions on a store with simulated time. Each transaction takes effect at one moment between its
 * call and its return. Some replies are lost. A fault makes the store lie now and then.
 */
final class SimulatedTransactions {
    /** What is wrong with the store. */
    enum Fault {
        NONE,
        /** Only the first append takes effect. */
        TORN,
        /** The transaction reads first, and appends later. */
        SPLIT,
        /** Every aborted transaction takes effect. */
        ABORTED_BUT_DONE,
        /** A transaction takes effect after its reply. */
        LATE,
        /** A transaction takes effect twice. */
        DOUBLE
    }

    /** One of so many transactions meets the other faults. */
    private static final int FAULT_INTERVAL = 10;

    private static final int MAX_LIST = 20;
    private static final int MAX_ACCESSES = 4;
    private static final int MAX_DELAY_NS = 100_000;
    private static final int TIMEOUT_NS = 1_000_000;

    private final SplittableRandom random;
    private final int maxTransactions;
    private final Fault fault;
    private final Map<String, List<Long>> lists = new HashMap<>();
    /** The list of each key that is in use. The next one follows when it is long. */
    private final @Nullable String[] listNames;

    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::atNs));
    private final List<Transaction> history = new ArrayList<>();
    private long lastToken;
    private long nowNs;

    private record Event(long atNs, Runnable action) {}

    SimulatedTransactions(long seed, int clients, int keys, int maxTransactions, Fault fault) {
        this.random = new SplittableRandom(seed);
        this.maxTransactions = maxTransactions;
        this.fault = fault;
        this.listNames = new String[keys];
        for (int i = 0; i < clients; i++) {
            int client = i;
            later(delay(), () -> call(client));
        }
    }

    List<Transaction> run() {
        for (Event next = events.poll(); next != null; next = events.poll()) {
            nowNs = next.atNs;
            next.action.run();
        }
        return history;
    }

    private long delay() {
        return 1L + random.nextInt(MAX_DELAY_NS);
    }

    private void later(long delayNs, Runnable action) {
        events.add(new Event(nowNs + delayNs, action));
    }

    private boolean strikes(Fault expected) {
        return fault == expected && random.nextInt(FAULT_INTERVAL) == 0;
    }

    private void call(int client) {
        if (history.size() >= maxTransactions) {
            return;
        }
        List<Access> requests = new ArrayList<>();
        for (int i = random.nextInt(MAX_ACCESSES); i >= 0; i--) {
            String key = nameOfList(random.nextInt(listNames.length));
            requests.add(random.nextBoolean() ? new Access.Read(key) : new Access.Append(key, ++lastToken));
        }
        long callNs = nowNs;
        switch (random.nextInt(50)) {
            case 0 -> {
                history.add(new Transaction(client, callNs, Operation.NO_REPLY, Outcome.UNKNOWN, requests));
                if (random.nextBoolean()) {
                    later(1 + random.nextInt(10 * TIMEOUT_NS), () -> apply(requests));
                }
                later(TIMEOUT_NS, () -> call(client));
            }
            case 1, 2 -> {
                history.add(new Transaction(client, callNs, callNs + 1, Outcome.ABORTED, requests));
                if (fault == Fault.ABORTED_BUT_DONE) {
                    apply(requests);
                }
                later(delay(), () -> call(client));
            }
            default -> later(delay(), () -> commit(client, callNs, requests));
        }
    }

    private void commit(int client, long callNs, List<Access> requests) {
        List<Access> replies = new ArrayList<>();
        if (strikes(Fault.LATE)) {
            later(TIMEOUT_NS, () -> apply(requests));
            requests.forEach(each -> replies.add(each instanceof Access.Read ? apply(each) : each));
        } else if (strikes(Fault.SPLIT)) {
            requests.forEach(each -> replies.add(each instanceof Access.Read ? apply(each) : each));
            later(MAX_DELAY_NS, () -> apply(requests));
            later(MAX_DELAY_NS, () -> end(client, callNs, replies));
            return;
        } else if (strikes(Fault.TORN)) {
            boolean isFirst = true;
            for (Access each : requests) {
                replies.add(each instanceof Access.Read || isFirst ? apply(each) : each);
                isFirst &= each instanceof Access.Read;
            }
        } else {
            replies.addAll(apply(requests));
            if (strikes(Fault.DOUBLE)) {
                apply(requests);
            }
        }
        later(delay(), () -> end(client, callNs, replies));
    }

    private void end(int client, long callNs, List<Access> replies) {
        history.add(new Transaction(client, callNs, nowNs, Outcome.COMMITTED, replies));
        later(delay(), () -> call(client));
    }

    private List<Access> apply(List<Access> requests) {
        return requests.stream().map(this::apply).toList();
    }

    /** Carries out a request, and returns it with its reply. */
    private Access apply(Access request) {
        List<Long> list = lists.get(request.key());
        if (request instanceof Access.Append append) {
            list.add(append.token());
            return append;
        }
        return new Access.Read(
                request.key(), list.stream().mapToLong(Long::longValue).toArray());
    }

    private String nameOfList(int key) {
        String name = listNames[key];
        if (name == null || lists.get(name).size() >= MAX_LIST) {
            name = key + "." + lists.size();
            listNames[key] = name;
            lists.put(name, new ArrayList<>());
        }
        return name;
    }
}
