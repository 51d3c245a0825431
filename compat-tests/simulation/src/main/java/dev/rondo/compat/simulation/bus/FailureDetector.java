package dev.rondo.compat.simulation.bus;

import dev.rondo.membership.bus.GroupChannel;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * FD_ALL3 and VERIFY_SUSPECT2. A member is suspected when it is silent, or when its sockets close. It is asked once
 * more, and is then reported as failed.
 */
final class FailureDetector {

    private static final long VERIFY_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int HEARTBEATS_PER_TIMEOUT = 4;

    private final SimulatedGroupChannel own;
    private final GroupChannel.Receiver receiver;

    /** The heartbeats that each member has missed. Time in which this process stands still does not count. */
    private final Map<Address, Integer> missed = new LinkedHashMap<>();

    private final Set<Address> verifying = new LinkedHashSet<>();

    FailureDetector(SimulatedGroupChannel own, GroupChannel.Receiver receiver) {
        this.own = own;
        this.receiver = receiver;
    }

    long periodNs() {
        return TimeUnit.MILLISECONDS.toNanos(own.config.heartbeatTimeoutMs()) / HEARTBEATS_PER_TIMEOUT;
    }

    void viewChanged(View view) {
        missed.keySet().retainAll(view.members());
        view.members().stream().filter(each -> !own.hasAddress(each)).forEach(each -> missed.putIfAbsent(each, 0));
    }

    /** Sends heartbeats, and counts those that are missing. */
    void tick() {
        for (Map.Entry<Address, Integer> each : missed.entrySet()) {
            SimulatedGroupChannel other = each.getKey().channel();
            if (each.getKey().isInUse() && own.links.reaches(other)) {
                other.detector.missed.replace(own.address(), 0);
            }
            each.setValue(each.getValue() + 1);
        }
        List<Address> silent = missed.keySet().stream()
                .filter(each -> missed.getOrDefault(each, 0) > HEARTBEATS_PER_TIMEOUT)
                .toList();
        // Only the first member that is not silent acts.
        if (!silent.isEmpty() && own.hasAddress(own.view().without(silent).coordinator())) {
            silent.forEach(this::verify);
        }
    }

    void socketsClosed(Address member) {
        if (missed.containsKey(member)) {
            receiver.socketsClosed(member.identity(), false);
            verify(member);
        }
    }

    private void verify(Address suspect) {
        if (verifying.add(suspect)) {
            boolean answers = answers(suspect);
            own.after(answers ? 0 : own.random().nextLong(VERIFY_NS, 2 * VERIFY_NS), () -> {
                verifying.remove(suspect);
                if (answers(suspect)) {
                    missed.replace(suspect, 0);
                    receiver.socketsClosed(suspect.identity(), true);
                } else {
                    own.failed(suspect);
                }
            });
        }
    }

    private boolean answers(Address suspect) {
        return suspect.isInUse() && own.links.isAnsweredBy(suspect.channel());
    }
}
