package dev.rondo.server.relay.sentinel;

import dev.rondo.server.acl.Account;
import dev.rondo.server.client.ConnectionReceiver;
import dev.rondo.server.net.Connection;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Subscriber;
import org.jspecify.annotations.Nullable;

/** The state of one client of the sentinel port. Only its event loop changes it. */
final class SentinelClient implements ConnectionReceiver {
    final long id;
    final Connection connection;
    final Subscriber subscriber;

    /** The user of the server that the client has logged in as; null if there is none. */
    @Nullable Account account;

    boolean knowsPassword;
    byte @Nullable [] name;
    volatile int protocol = 2;
    private volatile boolean isSubscribed;

    SentinelClient(long id, Connection connection, Broker broker) {
        this.id = id;
        this.connection = connection;
        this.subscriber = broker.newSubscriber(this);
    }

    boolean isSubscribed() {
        return isSubscribed;
    }

    @Override
    public boolean isResp3() {
        return protocol == 3;
    }

    @Override
    public Connection connection() {
        return connection;
    }

    @Override
    public void subscriptions(int channels, int patterns, int shardChannels, long nameBytes) {
        isSubscribed = channels + patterns > 0;
    }
}
