package dev.rondo.membership.bus;

import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.membership.proto.ControlProtos.ControlMessage.KindCase;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the cluster's own messages without blocking the membership thread. A member that does not accept messages holds
 * up no other member. It does not hold up unreliable messages to itself either, which may be the only ones that reach
 * it. Only the newest message of each kind is kept for each member, so the memory use is limited. Any thread.
 */
final class ControlSender implements AutoCloseable {

    /** Passes messages to the bus; may wait for buffer space. */
    interface Outlet {
        void send(Message message) throws Exception;
    }

    /**
     * A queue to a member. Reliable messages wait for buffer space and must not hold up unreliable ones, which have
     * a queue of their own.
     */
    private record Destination(Address to, boolean reliable) {}

    private static final Logger LOG = LoggerFactory.getLogger(ControlSender.class);

    private final Outlet outlet;
    /** Each destination has at most one running task, so the number of members limits the number of threads. */
    private final ExecutorService executor;

    private final Map<Destination, EnumMap<KindCase, ControlMessage>> waiting = new ConcurrentHashMap<>();

    ControlSender(Outlet outlet, String threadName) {
        this.outlet = outlet;
        this.executor = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, threadName);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Sends a message soon. Replaces a waiting message of the same kind to the same member. */
    void post(Address to, ControlMessage message, boolean isReliable) {
        KindCase kind = message.getKindCase();
        Destination destination = new Destination(to, isReliable);
        boolean[] first = new boolean[1];
        waiting.compute(destination, (same, queued) -> {
            first[0] = queued == null;
            EnumMap<KindCase, ControlMessage> result = queued == null ? new EnumMap<>(KindCase.class) : queued;
            result.put(kind, message);
            return result;
        });
        if (first[0]) {
            try {
                executor.execute(() -> deliver(destination));
            } catch (RejectedExecutionException e) {
                waiting.remove(destination);
                LOG.debug("closed, not sent: {}", kind);
            } catch (Error e) { // no thread is available; later messages must not wait for this task
                waiting.remove(destination);
                throw e;
            }
        }
    }

    private void deliver(Destination destination) {
        try {
            deliverAll(destination);
        } catch (RuntimeException | Error e) { // later messages must not wait for this task
            waiting.remove(destination);
            throw e;
        }
    }

    private void deliverAll(Destination destination) {
        while (true) {
            EnumMap<KindCase, ControlMessage> batch = new EnumMap<>(KindCase.class);
            waiting.computeIfPresent(destination, (same, queued) -> {
                batch.putAll(queued);
                queued.clear();
                return batch.isEmpty() ? null : queued;
            });
            if (batch.isEmpty()) {
                return;
            }
            batch.forEach((kind, body) -> send(destination, kind, body));
        }
    }

    /** Never throws, because the task of a destination must not end while messages wait. */
    private void send(Destination destination, KindCase kind, ControlMessage body) {
        try {
            Message message = new BytesMessage(destination.to, body.toByteArray()).setFlag(Message.Flag.OOB);
            if (!destination.reliable) {
                message.setFlag(Message.Flag.NO_RELIABILITY);
            }
            outlet.send(message);
        } catch (Exception e) {
            // The member has left or this node is closing. A view change follows.
            LOG.debug("could not send {} to {}", kind, destination.to, e);
        } catch (Error e) {
            LOG.error("could not send {} to {}", kind, destination.to, e);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
