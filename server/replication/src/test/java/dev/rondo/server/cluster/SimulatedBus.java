package dev.rondo.server.cluster;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.table.SimulatedNode;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import dev.rondo.server.replication.stream.ReplicationTransport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * The bus between simulated nodes. Ordered messages of a sender arrive at any time, but in order. Unordered messages
 * arrive in any order. If a link is cut, all messages on their way are lost.
 */
public final class SimulatedBus {
    private record Link(NodeId from, NodeId to) {}

    private interface Message {
        void deliverTo(Replication receiver);
    }

    private final Random random;
    private final Map<NodeId, Replication> receivers = new HashMap<>();
    private final Map<Link, Deque<Message>> ordered = new HashMap<>();
    private final Map<Link, List<Message>> unordered = new HashMap<>();
    private final Set<Link> cut = new HashSet<>();
    private final Set<NodeId> stopped = new HashSet<>();

    public SimulatedBus(Random random) {
        this.random = random;
    }

    public void connect(NodeId id, Replication receiver) {
        receivers.put(id, receiver);
    }

    /** Removes a node that has died. */
    public void disconnect(NodeId id) {
        receivers.remove(id);
        ordered.keySet().removeIf(link -> link.from.equals(id) || link.to.equals(id));
        unordered.keySet().removeIf(link -> link.from.equals(id) || link.to.equals(id));
    }

    public void cut(NodeId a, NodeId b) {
        for (Link link : List.of(new Link(a, b), new Link(b, a))) {
            cut.add(link);
            ordered.remove(link);
            unordered.remove(link);
        }
    }

    public void heal(NodeId a, NodeId b) {
        cut.remove(new Link(a, b));
        cut.remove(new Link(b, a));
    }

    /** Stops a node until {@link #resume}. Messages to it wait, and messages from it still arrive. */
    public void stop(NodeId id) {
        stopped.add(id);
    }

    public void resume(NodeId id) {
        stopped.remove(id);
    }

    private boolean isOpen(Link link) {
        return receivers.containsKey(link.from) && receivers.containsKey(link.to) && !cut.contains(link);
    }

    public ReplicationTransport of(Member sender) {
        NodeId from = sender.id();
        return new ReplicationTransport() {
            @Override
            public boolean send(NodeId to, byte[] message, int length) {
                Link link = new Link(from, to);
                byte[] copy = Arrays.copyOf(message, length);
                return isOpen(link)
                        && ordered.computeIfAbsent(link, l -> new ArrayDeque<>())
                                .add(receiver -> receiver.receiveStream(Identity.of(sender), copy, length));
            }

            @Override
            public void sendControl(NodeId to, ReplicationControl message) {
                Link link = new Link(from, to);
                if (isOpen(link)) {
                    unordered
                            .computeIfAbsent(link, l -> new ArrayList<>())
                            .add(receiver -> receiver.receiveControl(Identity.of(sender), message));
                }
            }
        };
    }

    /** Delivers messages and lets the nodes work until nothing more is possible. No time passes. */
    public void runUntilQuiet(List<SimulatedNode> nodes) {
        boolean more = true;
        while (more) {
            more = deliverOne();
            for (SimulatedNode node : nodes) {
                more |= node.stepAll();
            }
        }
    }

    /** Delivers one message of a random link. Returns false if there is none. */
    public boolean deliverOne() {
        ordered.values().removeIf(Deque::isEmpty);
        unordered.values().removeIf(List::isEmpty);
        List<Link> links = new ArrayList<>(ordered.keySet());
        links.addAll(unordered.keySet());
        links.removeIf(link -> stopped.contains(link.to));
        if (links.isEmpty()) {
            return false;
        }
        links.sort((a, b) -> (a.from.hex() + a.to.hex()).compareTo(b.from.hex() + b.to.hex()));
        Link link = links.get(random.nextInt(links.size()));
        Deque<Message> queue = ordered.get(link);
        List<Message> bag = unordered.get(link);
        boolean fromBag = queue == null || bag != null && random.nextBoolean();
        Message message = fromBag ? bag.remove(random.nextInt(bag.size())) : queue.poll();
        message.deliverTo(receivers.get(link.to));
        return true;
    }
}
