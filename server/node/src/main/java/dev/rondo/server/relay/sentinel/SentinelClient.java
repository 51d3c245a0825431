package dev.rondo.server.relay.sentinel;

import dev.rondo.server.acl.Account;
import dev.rondo.server.net.Connection;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Receiver;
import dev.rondo.server.pubsub.Subscriber;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The state of one client of the sentinel port. Only its event loop changes it. */
final class SentinelClient implements Receiver {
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
    public void push(byte[] message, BooleanSupplier isWanted) {
        connection.push(message, isWanted);
    }

    @Override
    public boolean isConnected() {
        return connection.isServed();
    }

    @Override
    public void disconnect(String reason) {
        connection.closeForProtocolError(reason);
    }

    @Override
    public void execute(Runnable task) {
        connection.execute(task);
    }

    @Override
    public void subscriptions(int channels, int patterns, int shardChannels, long nameBytes) {
        isSubscribed = channels + patterns > 0;
    }
}
