package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import dev.rondo.compat.checks.cluster.Port;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Several connections watch keys of one or two slots. For a while, a rival tries to change these keys at the nodes that
 * do not serve them. It succeeds as soon as a slot has a new primary, perhaps before the old one knows. Then the
 * watcher runs its transaction at once. In the end, the rival changes most of the other keys in the normal way.
 */
final class Watches implements Scenario {
    private static final int WATCHERS = 16;
    private static final int FEW_WATCHERS = 2;
    private static final int MAX_NODES = 5;
    private static final int ATTEMPTS = 20;
    private static final int MAX_LINGER_MS = 100;
    /** The rival must not spend a short pause waiting for the frozen node. */
    private static final int HASTY_TIMEOUT_MS = 80;

    private static final int NEIGHBOUR_CANDIDATES = 8;

    private final Context context;
    private final List<Connections> watchers;
    private final Connections rival;
    private final Connections hastyRival;

    /** A connection after its last WATCH, the key for the rival, and the node of that key. */
    private record Watcher(Pipeline watch, String lock, int primary) {
        String change() {
            return "SET " + lock + " rival";
        }
    }

    Watches(Context context) {
        this.context = context;
        this.watchers = Stream.generate(context::connect)
                .limit(context.style.isLight() ? FEW_WATCHERS : WATCHERS)
                .toList();
        this.rival = context.connect(Port.MAIN, Context.TIMEOUT_MS);
        this.hastyRival = context.connect(Port.MAIN, HASTY_TIMEOUT_MS);
    }

    @Override
    public List<Round> play() {
        List<Watcher> watching = new ArrayList<>();
        watchers.forEach(connections -> watching.add(watch(connections)));
        List<Supplier<Round>> running = new ArrayList<>();
        for (int i = 0; i < ATTEMPTS; i++) {
            context.linger(MAX_LINGER_MS);
            changeAtOtherNodes(watching, running);
        }
        for (Watcher watcher : watching) {
            List<Exchange> changes = context.random.nextInt(4) == 0
                    ? List.of()
                    : List.of(Pipeline.ask(rival, watcher.lock(), watcher.change()));
            running.add(execute(watcher, changes));
        }
        return running.stream().map(Supplier::get).toList();
    }

    private Watcher watch(Connections connections) {
        String first = context.newKey();
        String second = context.random.nextInt(3) == 0 ? context.newKey() : first + "second";
        List<String> commands = context.style.isCrossSlot()
                ? List.of("UNWATCH", "WATCH " + first + " " + second)
                : List.of("UNWATCH", "WATCH " + second, "WATCH " + first);
        Pipeline watch = Pipeline.send(connections, first, commands).redirected();
        String lock = context.pick(List.of(first, second));
        return new Watcher(
                watch, lock, Pipeline.ask(rival, lock, "EXISTS " + lock).place());
    }

    /** Moves a watcher to {@code running} if its key could be changed. */
    private void changeAtOtherNodes(List<Watcher> watching, List<Supplier<Round>> running) {
        List<Map.Entry<Watcher, Pipeline>> attempts = new ArrayList<>();
        for (int place : context.someMembers(MAX_NODES)) {
            for (Watcher each : watching) {
                if (place != each.primary()) {
                    attempts.add(
                            Map.entry(each, Pipeline.sendTo(place, hastyRival, each.lock(), List.of(each.change()))));
                }
            }
        }
        for (Map.Entry<Watcher, Pipeline> attempt : attempts) {
            Exchange change = attempt.getValue().last();
            if (change.isAcknowledged() && watching.remove(attempt.getKey())) {
                running.add(execute(attempt.getKey(), List.of(change)));
            }
        }
    }

    /** Does not wait for the reply, so that all transactions reach a frozen node before it resumes. */
    private Supplier<Round> execute(Watcher watcher, List<Exchange> changes) {
        Pipeline transaction = watcher.watch().then("MULTI", "SET " + dataKey(watcher) + " 1", "EXEC");
        return () -> new WatchRound(watcher.watch().exchanges(), changes, transaction.exchanges());
    }

    /** Returns a key in the slot of the lock, or in another slot that is probably on the same node. */
    private String dataKey(Watcher watcher) {
        String inSameSlot = watcher.lock() + "data";
        if (context.random.nextInt(3) == 0) {
            return inSameSlot;
        }
        return context.keys(context.newPrefix(), NEIGHBOUR_CANDIDATES).stream()
                .filter(key -> rival.placeOf(key) == watcher.primary())
                .findFirst()
                .orElse(inSameSlot);
    }
}
