package dev.rondo.membership.bus;

import java.util.Map;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.protocols.SHARED_LOOPBACK;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.TimeScheduler;
import org.jgroups.util.TimeScheduler3;
import org.jspecify.annotations.Nullable;

/** Runs one protocol of the bus without a network. Its timer is stopped, so only the test makes it act. */
final class LoneProtocol implements AutoCloseable {
    private final Protocol protocol;
    private Consumer<Message> network = message -> {};
    private Map<Address, PhysicalAddress> places = Map.of();

    LoneProtocol(Protocol protocol, Address self) {
        this.protocol = protocol;
        Neighbour neighbour = new Neighbour();
        protocol.setUpProtocol(neighbour);
        protocol.setDownProtocol(neighbour);
        protocol.setAddress(self);
        try {
            protocol.init();
            protocol.start();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Sets what happens with the messages that the protocol sends. */
    void onSend(Consumer<Message> action) {
        network = action;
    }

    /** Sets the addresses that the transport knows. */
    void knows(Map<Address, PhysicalAddress> known) {
        places = known;
    }

    void install(long viewId, Address... members) {
        protocol.down(new Event(Event.VIEW_CHANGE, View.create(members[0], viewId, members)));
    }

    @Override
    public void close() {
        protocol.stop();
    }

    /** Stands for the protocols above and below. */
    private final class Neighbour extends SHARED_LOOPBACK {
        @Override
        public TimeScheduler getTimer() {
            TimeScheduler stopped = new TimeScheduler3();
            stopped.stop();
            return stopped;
        }

        @Override
        public @Nullable Object down(Message message) {
            network.accept(message);
            return null;
        }

        @Override
        public @Nullable Object down(Event event) {
            return switch (event.getType()) {
                case Event.GET_LOGICAL_PHYSICAL_MAPPINGS -> places;
                case Event.ADD_PHYSICAL_ADDRESS -> true;
                default -> null;
            };
        }

        @Override
        public @Nullable Object up(Event event) {
            return null;
        }

        @Override
        public @Nullable Object up(Message message) {
            return null;
        }

        @Override
        public void up(MessageBatch batch) {}
    }
}
