package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Clients that use a store with simulated time. Each operation takes effect at one moment between its call and its
 * return. Some replies are lost. Then the operation takes effect later or never. A fault makes the store lie now and
 * then.
 */
final class SimulatedKeys {
    /** What is wrong with the store. */
    enum Fault {
        NONE,
        STALE_READ,
        LOST_WRITE,
        DOUBLE_WRITE,
        /** Compare and set does not compare. */
        BLIND_COMPARISON,
        LOST_DELETION,
        STALE_LIST,
        LOST_APPEND,
        DOUBLE_APPEND,
        /** A token is inserted before the last one. */
        DISORDERED_APPEND
    }

    /** One of so many operations of the right kind meets the fault. */
    private static final int FAULT_INTERVAL = 10;

    private static final int MAX_LIST = 60;
    private static final int MAX_DELAY_NS = 100_000;
    private static final int TIMEOUT_NS = 1_000_000;
    private static final int MAX_LATE_NS = 50_000_000;

    private final SplittableRandom random;
    private final int keys;
    private final int maxOperations;
    /** One of so many replies is lost; 0 = none. */
    private final int lossInterval;

    private final Fault fault;
    private final long[] present;
    private final long[] previous;
    private final Map<String, List<Long>> lists = new HashMap<>();
    /** The list of each key that is in use. The next one follows when it is long. */
    private final @Nullable String[] listNames;

    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::atNs));
    private final List<Operation> history = new ArrayList<>();
    /** Number of different values in registers; 0 = each value is unique. */
    private int values;

    private long lastValue;
    private long nowNs;

    private record Event(long atNs, Runnable action) {}

    SimulatedKeys(long seed, int clients, int keys, int maxOperations, int lossInterval, Fault fault) {
        this.random = new SplittableRandom(seed);
        this.keys = keys;
        this.maxOperations = maxOperations;
        this.lossInterval = lossInterval;
        this.fault = fault;
        this.present = new long[keys];
        this.previous = new long[keys];
        this.listNames = new String[keys];
        for (int i = 0; i < keys; i++) {
            present[i] = Action.MISSING;
            previous[i] = Action.MISSING;
        }
        for (int i = 0; i < clients; i++) {
            int client = i;
            events.add(new Event(random.nextInt(MAX_DELAY_NS), () -> call(client)));
        }
    }

    /** Lets the clients write only a few different values to the registers. */
    SimulatedKeys withFewValues(int count) {
        values = count;
        return this;
    }

    List<Operation> run() {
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

    /** Every second key is a list. */
    private void call(int client) {
        if (history.size() >= maxOperations) {
            return;
        }
        int key = random.nextInt(keys);
        String name = key % 2 == 0 ? "register " + key : nameOfList(key);
        Action request = key % 2 == 0 ? register(key) : list();
        long callNs = nowNs;
        boolean isRead = request instanceof Action.Read || request instanceof Action.ReadList;
        if (lossInterval > 0 && random.nextInt(lossInterval) == 0) {
            if (!isRead) {
                history.add(Operation.unanswered(client, name, callNs, request));
            }
            if (random.nextBoolean()) {
                later(1 + random.nextInt(MAX_LATE_NS), () -> apply(key, name, request));
            }
            later(TIMEOUT_NS, () -> call(client));
            return;
        }
        later(delay(), () -> {
            Action reply = apply(key, name, request);
            later(delay(), () -> {
                history.add(new Operation(client, name, callNs, nowNs, reply));
                later(delay(), () -> call(client));
            });
        });
    }

    private Action register(int key) {
        return switch (random.nextInt(10)) {
            case 0, 1, 2, 3 -> new Action.Read(0);
            case 4, 5, 6 -> new Action.Write(newValue());
            case 7 -> new Action.Delete();
            default -> new Action.CompareAndSet(random.nextInt(4) == 0 ? previous[key] : present[key], newValue());
        };
    }

    private long newValue() {
        return values == 0 ? ++lastValue : random.nextInt(values);
    }

    private String nameOfList(int key) {
        String name = listNames[key];
        if (name == null || lists.get(name).size() >= MAX_LIST) {
            name = "list " + key + "." + lists.size();
            listNames[key] = name;
            lists.put(name, new ArrayList<>());
        }
        return name;
    }

    private Action list() {
        return random.nextBoolean() ? new Action.ReadList() : new Action.Append(++lastValue);
    }

    private boolean strikes(Fault expected) {
        return fault == expected && random.nextInt(FAULT_INTERVAL) == 0;
    }

    /** Carries out a request, and returns it with its reply. */
    private Action apply(int key, String name, Action request) {
        return switch (request) {
            case Action.Read _ -> new Action.Read(strikes(Fault.STALE_READ) ? previous[key] : present[key]);
            case Action.Write write -> {
                if (!strikes(Fault.LOST_WRITE)) {
                    set(key, write.value());
                }
                if (strikes(Fault.DOUBLE_WRITE)) {
                    later(TIMEOUT_NS, () -> set(key, write.value()));
                }
                yield write;
            }
            case Action.Delete _ -> {
                boolean existed = present[key] != Action.MISSING;
                if (!strikes(Fault.LOST_DELETION)) {
                    set(key, Action.MISSING);
                }
                yield new Action.Delete(existed);
            }
            case Action.CompareAndSet action -> {
                boolean succeeds = present[key] == action.expected() || strikes(Fault.BLIND_COMPARISON);
                if (succeeds) {
                    set(key, action.value());
                }
                yield new Action.CompareAndSet(action.expected(), action.value(), succeeds);
            }
            default -> applyToList(lists.get(name), request);
        };
    }

    private void set(int key, long value) {
        previous[key] = present[key];
        present[key] = value;
    }

    private Action applyToList(List<Long> list, Action request) {
        if (request instanceof Action.Append append) {
            if (strikes(Fault.LOST_APPEND)) {
                return new Action.Append(append.token(), list.size() + 1);
            }
            boolean isDisordered = !list.isEmpty() && strikes(Fault.DISORDERED_APPEND);
            list.add(list.size() - (isDisordered ? 1 : 0), append.token());
            if (strikes(Fault.DOUBLE_APPEND)) {
                list.add(append.token());
            }
            return new Action.Append(append.token(), list.size());
        }
        int shown = Math.max(0, list.size() - (strikes(Fault.STALE_LIST) ? 2 : 0));
        return new Action.ReadList(
                list.stream().mapToLong(Long::longValue).limit(shown).toArray());
    }
}
