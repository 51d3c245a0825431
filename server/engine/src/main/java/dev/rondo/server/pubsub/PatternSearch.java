package dev.rondo.server.pubsub;

import dev.rondo.server.encoding.Glob;
import dev.rondo.server.keyspace.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the patterns that match the channel of one message, with bounded work.
 *
 * <p>Each pattern with several stars may have to search the whole name of the channel. If that is too much work, all
 * receivers with such patterns get equal shares of the limit, and those that need more are disconnected. So no receiver
 * misses a message without noticing it. The publisher can't get an error instead, because it may be on another node.
 * Confined to the publishing thread.
 */
final class PatternSearch {
    /** Maximum sum of {@link Glob#searchSteps} for one message: about a second. */
    private static final long MAX_STEPS = 1L << 29;

    /** A pattern that matches, or still may. */
    record Match(Key name, Glob pattern, Set<Subscription> subscriptions, long searchSteps) {}

    private final byte[] channel;
    private final List<Match> found = new ArrayList<>();
    private long steps;

    private PatternSearch(byte[] channel) {
        this.channel = channel;
    }

    static List<Match> matches(Topics patterns, byte[] channel) {
        PatternSearch search = new PatternSearch(channel);
        patterns.forEach(search::compareEnds);
        if (search.steps > MAX_STEPS) {
            search.disconnectCostlyReceivers();
        }
        search.found.removeIf(each -> each.searchSteps > 0 && !each.pattern.matches(channel));
        return search.found;
    }

    private void compareEnds(Key name, Set<Subscription> subscriptions) {
        Iterator<Subscription> any = subscriptions.iterator();
        if (any.hasNext()) {
            Glob pattern = any.next().pattern();
            long searchSteps = pattern.searchSteps(channel);
            if (searchSteps > 0 || pattern.matches(channel)) {
                found.add(new Match(name, pattern, subscriptions, searchSteps));
                steps += searchSteps;
            }
        }
    }

    private void disconnectCostlyReceivers() {
        Map<Receiver, Long> needed = new HashMap<>();
        for (Match match : found) {
            if (match.searchSteps > 0) {
                match.subscriptions.forEach(each -> needed.merge(each.receiver(), match.searchSteps, Long::sum));
            }
        }
        needed.forEach((receiver, itsSteps) -> {
            if (itsSteps > MAX_STEPS / needed.size() && receiver.isConnected()) {
                receiver.disconnect("its patterns take too long for a channel name of " + channel.length + " bytes");
            }
        });
        found.removeIf(match ->
                match.subscriptions.stream().noneMatch(each -> each.receiver().isConnected()));
    }
}
