package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The steps on one key. A step is known by its number in the order of the calls. Immutable. */
final class Steps {
    /** Stands for all states that no guard names. */
    static final int OTHER = Integer.MAX_VALUE;

    private final List<Step> byCall;
    private final List<Integer> byReturn;
    private final List<Spares> spares;
    private final Map<Integer, List<Spares>> sparesByNext = new HashMap<>();
    private final Map<Integer, List<Spares>> sparesByNeed = new HashMap<>();
    private final Map<Integer, List<Integer>> certainByNext = new HashMap<>();
    private final Map<Integer, List<Integer>> certainByNeed = new HashMap<>();
    private final Map<Integer, Integer> lastGuards = new HashMap<>();

    Steps(List<Step> steps) {
        byCall = mergeStates(steps.stream()
                .filter(each -> each.isCertain() || !each.isRead())
                .sorted(Comparator.comparingLong(each -> each.operation().callNs()))
                .toList());
        byReturn = new ArrayList<>();
        Map<Object, Spares> groups = new LinkedHashMap<>();
        for (int i = 0; i < byCall.size(); i++) {
            Step step = byCall.get(i);
            if (step.isCertain()) {
                byReturn.add(i);
                certainByNext
                        .computeIfAbsent(step.next(), unknown -> new ArrayList<>())
                        .add(i);
                if (step.guard() != Step.Guard.ANY) {
                    lastGuards.put(step.state(), i);
                }
                if (step.guard() == Step.Guard.ONLY) {
                    certainByNeed
                            .computeIfAbsent(step.state(), unknown -> new ArrayList<>())
                            .add(i);
                }
            } else {
                groups.computeIfAbsent(
                                List.of(step.guard(), step.state(), step.next()),
                                unknown -> new Spares(step, new ArrayList<>()))
                        .numbers()
                        .add(i);
            }
        }
        byReturn.sort(Comparator.comparingLong(i -> byCall.get(i).operation().returnNs()));
        spares = List.copyOf(groups.values());
        for (Spares each : spares) {
            sparesByNext
                    .computeIfAbsent(each.step().next(), unknown -> new ArrayList<>())
                    .add(each);
            if (each.step().guard() == Step.Guard.ONLY) {
                sparesByNeed
                        .computeIfAbsent(each.step().state(), unknown -> new ArrayList<>())
                        .add(each);
            }
        }
    }

    /** Merges all states that no guard names, because nothing can tell them apart. */
    private static List<Step> mergeStates(List<Step> steps) {
        BitSet named = new BitSet();
        for (Step each : steps) {
            if (each.guard() != Step.Guard.ANY) {
                named.set(each.state());
            }
        }
        return steps.stream()
                .map(each -> each.isRead() || named.get(each.next()) ? each : each.leaving(OTHER))
                .toList();
    }

    int size() {
        return byCall.size();
    }

    Step get(int number) {
        return byCall.get(number);
    }

    /** The certain steps, in the order of their returns. */
    List<Integer> byReturn() {
        return byReturn;
    }

    /** The uncertain steps. */
    List<Spares> spares() {
        return spares;
    }

    /** Whether no step from this one on can tell this state from {@link #OTHER}. */
    boolean isForgotten(int state, int number) {
        return lastGuards.getOrDefault(state, -1) < number && !sparesByNeed.containsKey(state);
    }

    /** The uncertain steps that leave this state. */
    List<Spares> sparesTo(int next) {
        return sparesByNext.getOrDefault(next, List.of());
    }

    /** The uncertain steps that fit only to this state. */
    List<Spares> sparesFrom(int state) {
        return sparesByNeed.getOrDefault(state, List.of());
    }

    /** The certain steps that leave this state, ascending. */
    List<Integer> certainTo(int next) {
        return certainByNext.getOrDefault(next, List.of());
    }

    /** The certain steps that fit only to this state, ascending. */
    List<Integer> certainFrom(int state) {
        return certainByNeed.getOrDefault(state, List.of());
    }
}
