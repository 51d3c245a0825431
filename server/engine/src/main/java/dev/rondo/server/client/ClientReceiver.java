package dev.rondo.server.client;

import dev.rondo.server.net.Connection;

/** A {@link Client}, as pub/sub sees it. */
final class ClientReceiver implements ConnectionReceiver {
    private final Client client;

    ClientReceiver(Client client) {
        this.client = client;
    }

    @Override
    public Connection connection() {
        return client.connection();
    }

    @Override
    public boolean isResp3() {
        return client.options().isResp3();
    }

    @Override
    public boolean getsEventsOfAllNodes() {
        return client.gateway().isClient();
    }

    @Override
    public boolean isGateway() {
        return client.gateway().isLink();
    }

    @Override
    public void subscriptions(int channels, int patterns, int shardChannels, long nameBytes) {
        client.subscriptions().changed(channels, patterns, shardChannels, nameBytes);
    }
}
