package dev.rondo.server.relay.sentinel;

import dev.rondo.membership.Member;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Version;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.relay.RelayService;
import dev.rondo.server.relay.RoleCommands;
import dev.rondo.server.replicated.Group;
import dev.rondo.server.resp.Ascii;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Shows the group as a Sentinel would, and publishes its changes. It decides nothing. Thread-safe. */
public final class Sentinel {
    private final Group group;
    private final Config config;
    private final SentinelCommand command;
    private final InfoSections info = new InfoSections();

    /** Separate from the server's, so that no client can forge an event or overhear an application. */
    private final Broker broker = new Broker(Relay.NONE);

    private final Set<SentinelClient> clients = ConcurrentHashMap.newKeySet();
    private final AtomicLong clientIds = new AtomicLong();
    private volatile SentinelView published;

    public Sentinel(Group group, RelayService relay, RoleCommands role, Config config) {
        this.group = group;
        this.config = config;
        this.command = new SentinelCommand(relay, role);
        this.published = look(null);
        info.add(InfoSection.of("Server", this::describeServer))
                .add(InfoSection.of("Clients", text -> text.field("connected_clients", clients.size())))
                .add(InfoSection.of("Sentinel", text -> view().addTo(text)));
    }

    private void describeServer(InfoText text) {
        text.field("redis_version", Version.REDIS)
                .field("rondo_version", Version.rondo())
                .field("redis_mode", "sentinel")
                .field("run_id", group.self().id().hex())
                .field("tcp_port", config.get(Config.SENTINEL_PORT).intValue());
    }

    /** Creates the handler of the port for one event loop. */
    public RequestHandler newHandler(Node node) {
        SentinelAccess access =
                new SentinelAccess(node, config.get(Config.SENTINEL_PASSWORD).bytes());
        return new SentinelHandler(
                this, command, access, node.databases().memory().reservations());
    }

    private SentinelView look(@Nullable Member lastPrimary) {
        Member primary = group.primary();
        return new SentinelView(
                config.get(Config.SENTINEL_MASTER_NAME),
                group.self().id(),
                primary == null ? lastPrimary : primary,
                primary != null,
                group.term(),
                group.quorum(),
                group.members());
    }

    /** Publishes what has changed. Must be called after each change of the primary, and regularly. */
    public synchronized void refresh() {
        SentinelView before = published;
        SentinelView now = look(before.primary());
        published = now;
        for (SentinelView.Event event : now.eventsSince(before)) {
            dropSubscribersWithoutLogin();
            broker.deliver(Ascii.bytes(event.channel()), Ascii.bytes(event.message()));
        }
        if (now.isCutOff() && !before.isCutOff()) { // some clients listen to one sentinel only
            clients.stream().filter(SentinelClient::isSubscribed).forEach(each -> each.connection.finish());
        }
    }

    /** Their logins can have ended since they subscribed. */
    private void dropSubscribersWithoutLogin() {
        if (!config.get(Config.SENTINEL_PASSWORD).isEmpty()) {
            clients.stream()
                    .filter(each -> each.isSubscribed() && !each.isLoggedIn())
                    .forEach(each -> each.connection.finish());
        }
    }

    /** The present state, which can be ahead of the published events. */
    SentinelView view() {
        return look(published.primary());
    }

    InfoSections info() {
        return info;
    }

    SentinelClient opened(Connection connection) {
        SentinelClient client = new SentinelClient(clientIds.incrementAndGet(), connection, broker);
        clients.add(client);
        return client;
    }

    void closed(SentinelClient client) {
        clients.remove(client);
        client.subscriber.unsubscribeAll();
    }
}
