package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.bus.protocol.SuspectVerification;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.protocols.SHARED_LOOPBACK;
import org.jgroups.util.TimeScheduler;
import org.jgroups.util.TimeScheduler3;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SuspectVerificationTest {
    private final Address first = UUID.randomUUID();
    private final Address second = UUID.randomUUID();
    private final SuspectVerification verification = new SuspectVerification();
    private final List<Future<?>> scheduled = new ArrayList<>();
    private final List<Address> excluded = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        Neighbour neighbour = new Neighbour();
        verification.setUpProtocol(neighbour);
        verification.setDownProtocol(neighbour);
        verification.setAddress(UUID.randomUUID());
        verification.init();
        verification.start();
    }

    @Test
    void theTimerRunsOnlyUntilAllSuspectsHaveAnswered() {
        verification.setTimeout(TimeUnit.HOURS.toMillis(1));
        assertEquals(0, activeTasks());

        suspect(first);
        suspect(second);
        verification.unsuspect(first);
        verification.run();
        assertEquals(1, activeTasks());

        verification.unsuspect(second);
        verification.run();
        assertEquals(0, activeTasks());
        assertEquals(List.of(), excluded);
    }

    @Test
    void eachSilentSuspectIsExcluded() {
        verification.setTimeout(0);

        for (Address member : List.of(first, second)) {
            suspect(member);
            assertEquals(1, activeTasks());
            verification.run();
            assertEquals(0, activeTasks());
        }

        assertEquals(List.of(first, second), excluded);
    }

    @Test
    void suspectsAreCheckedAgainAfterTheNodeHasReconnected() {
        suspect(first);
        verification.stop();
        suspect(first);
        assertEquals(0, activeTasks());

        verification.start();
        suspect(second);

        assertEquals(1, activeTasks());
    }

    private void suspect(Address member) {
        verification.up(new Event(Event.SUSPECT, List.of(member)));
    }

    private long activeTasks() {
        return scheduled.stream().filter(task -> !task.isCancelled()).count();
    }

    /** Stands for the protocols above and below. Its timer runs nothing. */
    private final class Neighbour extends SHARED_LOOPBACK {
        @Override
        public TimeScheduler getTimer() {
            TimeScheduler noting = new TimeScheduler3() {
                @Override
                protected Future<?> scheduleRecurring(
                        Runnable work, TaskType type, long firstDelay, long delay, TimeUnit unit, boolean canBlock) {
                    Future<?> task = new CompletableFuture<>();
                    scheduled.add(task);
                    return task;
                }
            };
            noting.stop();
            return noting;
        }

        @Override
        public @Nullable Object down(Message message) {
            return null;
        }

        @Override
        public @Nullable Object down(Event event) {
            return null;
        }

        @Override
        public @Nullable Object up(Event event) {
            if (event.getType() == Event.SUSPECT) {
                excluded.addAll(event.<List<Address>>getArg());
            }
            return null;
        }
    }
}
