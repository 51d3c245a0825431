package dev.rondo.server.relay.sentinel;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.User;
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

    private record Login(Account account, byte[] password) {}

    private volatile @Nullable Login login;
    private volatile boolean knowsPassword;
    byte @Nullable [] name;
    volatile int protocol = 2;
    private volatile boolean isSubscribed;

    SentinelClient(long id, Connection connection, Broker broker) {
        this.id = id;
        this.connection = connection;
        this.subscriber = broker.newSubscriber(this);
    }

    /** The client has sent the password of the port. */
    void logIn() {
        knowsPassword = true;
        login = null;
    }

    /** The client has sent a password that a user of the server admits. */
    void logIn(Account account, byte[] password) {
        login = new Login(account, account.user().needsNoPassword() ? new byte[0] : password);
        knowsPassword = false;
    }

    boolean knowsPassword() {
        return knowsPassword;
    }

    /**
     * The user of the server that the client has logged in as; null if there is none. ACL LOAD and CLIENT KILL don't
     * reach this port. So a login counts only for as long as its password would be admitted again.
     */
    @Nullable User user() {
        Login present = login;
        if (present == null) {
            return null;
        }
        User user = present.account.user();
        return user.admits(present.password) ? user : null;
    }

    boolean isLoggedIn() {
        return knowsPassword || user() != null;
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
