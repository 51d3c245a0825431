package dev.rondo.compat.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the clients of one channel have seen during orderly switches. Each node has a publisher, and a subscriber that
 * was there before the first message. The manual promises:
 *
 * <ul>
 *   <li>A subscriber gets the messages of each publisher once and in order, for as long as it is connected.
 *   <li>PUBLISH counts every subscriber that is still connected.
 *   <li>A connection closes only when a time limit has passed. In a slow switch, all publishers have waited for that
 *       long. If a node has lost the primary, its own publisher has waited, and is closed too.
 * </ul>
 */
final class MessageHistory {

    /** The shortest of those limits is the election timeout. */
    private static final Duration SHORTEST_LIMIT = Duration.ofSeconds(1);

    /** The message with this number, from 0, of the publisher at a node. */
    record Message(String node, int number) {

        static Message parse(String text) {
            int colon = text.lastIndexOf(':');
            return new Message(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
        }

        @Override
        public String toString() {
            return node + ":" + number;
        }
    }

    private record Publication(Message message, long receivers) {}

    /** The two clients of a node. */
    private static final class Clients {
        final List<Message> heard = new ArrayList<>();
        Duration answeredAt;
        boolean isSubscriberClosed;
        boolean isPublisherClosed;
        boolean hasLostPrimary;

        Clients(Duration beganAt) {
            this.answeredAt = beganAt;
        }

        boolean isAnyClosed() {
            return isSubscriberClosed || isPublisherClosed;
        }
    }

    private final Duration beganAt;
    private final List<Publication> publications = new ArrayList<>();
    private final Map<String, Clients> byNode = new LinkedHashMap<>();
    private Duration answeredAt;
    private Duration longestPause = Duration.ZERO;

    MessageHistory(List<String> nodes, Duration beganAt) {
        this.beganAt = beganAt;
        this.answeredAt = beganAt;
        nodes.forEach(this::at);
    }

    private Clients at(String node) {
        return byNode.computeIfAbsent(node, any -> new Clients(beganAt));
    }

    /** Notes the reply to a PUBLISH. */
    void published(Message message, long receivers, Duration now) {
        publications.add(new Publication(message, receivers));
        notePauseUntil(now);
        answeredAt = now;
        at(message.node).answeredAt = now;
    }

    private void notePauseUntil(Duration now) {
        Duration pause = now.minus(answeredAt);
        longestPause = pause.compareTo(longestPause) > 0 ? pause : longestPause;
    }

    void heard(String node, Message message) {
        at(node).heard.add(message);
    }

    void subscriberClosed(String node) {
        at(node).isSubscriberClosed = true;
    }

    /** Notes that a PUBLISH has got an error, or no reply. The subscribers may get its message or not. */
    void publisherClosed(String node, Duration now) {
        notePauseUntil(now);
        Clients clients = at(node);
        clients.isPublisherClosed = true;
        clients.hasLostPrimary |= now.minus(clients.answeredAt).compareTo(SHORTEST_LIMIT) >= 0;
    }

    /** Notes that the primary has stepped down, because no majority has answered it. That counts as a crash. */
    void primaryLostMajority() {
        byNode.values().forEach(each -> each.hasLostPrimary = true);
    }

    boolean hasClosedClients() {
        return byNode.values().stream().anyMatch(Clients::isAnyClosed);
    }

    /** The broken promises. All messages must have had the time to arrive. */
    List<String> violations() {
        List<String> violations = new ArrayList<>();
        byNode.forEach((node, clients) -> {
            flawsOfMessages(clients).limit(1).forEach(flaw -> violations.add("The subscriber at " + node + " " + flaw));
            if (clients.isAnyClosed() && !clients.hasLostPrimary && longestPause.compareTo(SHORTEST_LIMIT) < 0) {
                violations.add("The %s at %s was closed, although the longest pause was %d ms"
                        .formatted(
                                clients.isPublisherClosed ? "publisher" : "subscriber", node, longestPause.toMillis()));
            }
        });
        long connected = byNode.values().stream()
                .filter(each -> !each.isSubscriberClosed)
                .count();
        publications.stream()
                .filter(each -> each.receivers < connected || each.receivers > byNode.size())
                .limit(1)
                .forEach(each -> violations.add("PUBLISH of %s has counted %d subscribers of %d"
                        .formatted(each.message, each.receivers, connected)));
        return violations;
    }

    private Stream<String> flawsOfMessages(Clients clients) {
        Map<String, Integer> next = new HashMap<>();
        for (Message message : clients.heard) {
            int expected = next.merge(message.node, 1, Integer::sum) - 1;
            if (message.number < expected) {
                return Stream.of("has got " + message + " twice");
            } else if (message.number > expected) {
                return Stream.of("has gone on without " + new Message(message.node, expected));
            }
        }
        return publications.stream()
                .map(Publication::message)
                .filter(each -> !clients.isSubscriberClosed && each.number >= next.getOrDefault(each.node, 0))
                .map(each -> "is connected, and has not got " + each);
    }
}
