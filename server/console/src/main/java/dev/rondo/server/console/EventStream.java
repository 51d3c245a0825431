package dev.rondo.server.console;

import dev.rondo.runtime.Guard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one page what happens in the cluster, as server-sent events. The event's name is the topic, and its data the
 * name of the node and the reply of the node in base64. The first two events name who is logged in, and the form.
 * Confined to the console's event loop.
 *
 * @see <a href="https://html.spec.whatwg.org/multipage/server-sent-events.html">Server-sent events</a>
 */
final class EventStream implements NodePoller.Events {
    private static final Logger log = LoggerFactory.getLogger(EventStream.class);
    private static final int PERIOD_MS = 1000;
    /** A page that takes nothing for so many periods is disconnected. */
    private static final int MAX_SLOW_PERIODS = 30;

    private final Channel page;
    private final Nodes nodes;
    private final Logins logins;
    private final @Nullable Login login;
    private final BooleanSupplier isLoggedIn;
    private final Map<String, NodePoller> watches = new HashMap<>();
    private final Future<?> ticks;
    private int slowPeriods;

    /**
     * Begins to send.
     *
     * @param page has received the head of the answer
     * @param isLoggedIn whether the session of the page goes on
     */
    EventStream(Channel page, Nodes nodes, Logins logins, @Nullable Login login, BooleanSupplier isLoggedIn) {
        this.page = page;
        this.nodes = nodes;
        this.logins = logins;
        this.login = login;
        this.isLoggedIn = isLoggedIn;
        this.ticks = page.eventLoop()
                .scheduleAtFixedRate(
                        () -> Guard.run(log, "The console can't tell its page what happens", this::tick),
                        0,
                        PERIOD_MS,
                        TimeUnit.MILLISECONDS);
        page.closeFuture().addListener(closed -> end());
        send("user", login == null ? "" : Base64.getEncoder().encodeToString(login.user()));
        send("form", nodes.form());
    }

    private void tick() {
        slowPeriods = page.isWritable() ? 0 : slowPeriods + 1;
        if (!isLoggedIn.getAsBoolean() || slowPeriods > MAX_SLOW_PERIODS) {
            page.close();
        } else if (slowPeriods == 0) {
            follow(nodes.all());
            watches.values().forEach(NodePoller::ask);
            send("tick", "");
        }
    }

    /** Watches new nodes, and those that have another address. Ends the watch of nodes that are gone. */
    private void follow(List<NodeAddress> present) {
        Set<String> names = new HashSet<>();
        for (NodeAddress node : present) {
            names.add(node.name());
            NodePoller watch = watches.get(node.name());
            if (watch == null || !watch.node().equals(node)) {
                if (watch != null) {
                    watch.end();
                }
                send("member", node.name());
                watches.put(
                        node.name(),
                        new NodePoller(
                                page.eventLoop(), node, nodes.topics(), () -> logins.handshake(login, node), this));
            }
        }
        watches.values().removeIf(watch -> {
            boolean isGone = !names.contains(watch.node().name());
            if (isGone) {
                watch.end();
                send("gone", watch.node().name());
            }
            return isGone;
        });
    }

    @Override
    public void changed(NodeAddress node, String topic, byte[] reply) {
        send(topic, node.name() + " " + Base64.getEncoder().encodeToString(reply));
    }

    @Override
    public void silent(NodeAddress node, String reason) {
        nodes.lost(node);
        send("silent", node.name() + " " + reason.replaceAll("\\s+", " "));
    }

    private void send(String event, String data) {
        ByteBuf text = ByteBufUtil.writeUtf8(page.alloc(), "event: " + event + "\ndata: " + data + "\n\n");
        page.writeAndFlush(new DefaultHttpContent(text));
    }

    private void end() {
        ticks.cancel(false);
        watches.values().forEach(NodePoller::end);
        watches.clear();
    }
}
