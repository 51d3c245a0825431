package dev.rondo.server.pubsub;

/** The kinds of names that a client can subscribe to. */
public enum Kind {
    CHANNEL("subscribe", "unsubscribe"),
    PATTERN("psubscribe", "punsubscribe"),
    SHARD_CHANNEL("ssubscribe", "sunsubscribe");

    private final String subscribed;
    private final String unsubscribed;

    Kind(String subscribed, String unsubscribed) {
        this.subscribed = subscribed;
        this.unsubscribed = unsubscribed;
    }

    /** The first element of the confirmation of a subscription. It is also the name of the command. */
    public String subscribed() {
        return subscribed;
    }

    /** The first element of the confirmation that a subscription has ended. It is also the name of the command. */
    public String unsubscribed() {
        return unsubscribed;
    }
}
