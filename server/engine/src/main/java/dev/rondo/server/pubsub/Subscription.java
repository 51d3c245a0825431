package dev.rondo.server.pubsub;

import dev.rondo.server.encoding.Glob;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One receiver's subscription to one name. It ends on the receiver's event loop, so that no message follows the
 * confirmation that it has ended.
 */
final class Subscription {
    private final Subscriber subscriber;
    private final Receiver receiver;
    private final @Nullable Glob pattern; // null for a channel
    private boolean ended;

    Subscription(Subscriber subscriber, @Nullable Glob pattern) {
        this.pattern = pattern;
        this.subscriber = subscriber;
        this.receiver = subscriber.receiver();
    }

    Subscriber subscriber() {
        return subscriber;
    }

    Receiver receiver() {
        return receiver;
    }

    /** The parsed name. Only for a subscription to a pattern. */
    Glob pattern() {
        return Objects.requireNonNull(pattern);
    }

    long patternBytes() {
        return pattern == null ? 0 : pattern.sizeBytes();
    }

    void send(Message message) {
        if (receiver.isConnected()) { // otherwise the message would be encoded once for each of its patterns
            receiver.push(message.bytes(receiver.isResp3()), this::isWanted);
        }
    }

    /** Called on the receiver's event loop, like {@link #end}. */
    private boolean isWanted() {
        return !ended;
    }

    void end() {
        ended = true;
    }
}
