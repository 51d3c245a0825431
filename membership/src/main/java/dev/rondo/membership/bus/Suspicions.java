package dev.rondo.membership.bus;

import dev.rondo.membership.Identity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Members with closed sockets, until the bus has checked whether they are gone. This takes a few hundred milliseconds,
 * in which clients can already be sent to the successors.
 *
 * <p>A suspicion ends when one of these happens:
 *
 * <ul>
 *   <li>There is a view without the member.
 *   <li>The member answers. It is not suspected again for a while, because only its link is broken, and the view
 *       decides.
 *   <li>A second has passed.
 * </ul>
 *
 * <p>The class uses no network and no clock. Confined to one thread.
 */
final class Suspicions {

    /** How long a suspicion lasts. The bus needs less than half of this time for its check. */
    private static final long LASTING_NS = 1_000_000_000;

    private static final long SPARED_NS = 10_000_000_000L;

    /** The last news of a member, and until when it counts. */
    private record Word(boolean answered, long untilNs) {}

    private final Map<Identity, Word> words = new HashMap<>();

    /** Called when the sockets of a member are closed. */
    void closed(Identity member, long nowNs) {
        Word last = words.get(member);
        if (last == null || !last.answered || last.untilNs - nowNs <= 0) {
            words.put(member, new Word(false, nowNs + LASTING_NS));
        }
    }

    /** Called when a suspected member has answered. */
    void answered(Identity member, long nowNs) {
        words.put(member, new Word(true, nowNs + SPARED_NS));
    }

    /** The suspects among the members of the view. Forgets all members outside the view. */
    Set<Identity> among(List<Identity> view, long nowNs) {
        words.keySet().retainAll(view);
        words.values().removeIf(word -> word.untilNs - nowNs <= 0);
        return words.entrySet().stream()
                .filter(each -> !each.getValue().answered)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Time until the next suspicion ends by itself; {@link Long#MAX_VALUE} if there is none. */
    long waitNs(long nowNs) {
        return words.values().stream()
                .filter(word -> !word.answered)
                .mapToLong(word -> Math.max(0, word.untilNs - nowNs))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
