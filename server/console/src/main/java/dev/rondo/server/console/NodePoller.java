package dev.rondo.server.console;

import dev.rondo.server.net.Upstream;
import dev.rondo.server.resp.Ascii;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls the state of one node, and reports each reply that differs from the previous one. Opens a new connection when
 * the old one breaks. Confined to the console's event loop.
 */
final class NodePoller implements Upstream.Events {
    /** Receives the changes of a node. */
    interface Events {
        /** The node's reply about {@code topic} has changed. The reply is in RESP. */
        void changed(NodeAddress node, String topic, byte[] reply);

        /** The node does not answer. */
        void silent(NodeAddress node, String reason);
    }

    private static final int MAX_REPLY_BYTES = 1024 * 1024;
    private static final int LONGEST_CODE = 8;
    /** A node counts and logs refused logins, so they must not come every second. */
    private static final int ROUNDS_AFTER_REFUSAL = 4;
    /** After so many rounds without a reply, the node counts as silent, and gets a new connection. */
    private static final int MAX_SILENT_ROUNDS = 15;

    private static final String SLOT_STATS = Topic.SLOT_STATS.nameInPage();
    /** Replaces the request for the largest slots while the node measures the load of slots. */
    private static final byte[][] SLOTS_BY_LOAD = Topic.words("CLUSTER SLOT-STATS ORDERBY CPU-USEC LIMIT 8");

    private final EventLoop loop;
    private final NodeAddress node;
    private final Supplier<Logins.Handshake> login;
    private final Events events;
    /** What is asked in each round, in this order. */
    private final Map<String, byte[][]> requests = new LinkedHashMap<>();
    /** The topics of the replies that are still to come. */
    private final Deque<String> awaited = new ArrayDeque<>();
    /** The latest reply of each topic. */
    private final Map<String, byte[]> latest = new HashMap<>();

    private @Nullable Upstream upstream;
    private List<byte[][]> loginRequests = List.of();
    private boolean isConnected;
    private int missingForLogin;
    private int roundsToPause;
    private int silentRounds;
    private boolean isEnded;

    /** {@code login} is asked for each new connection. */
    NodePoller(EventLoop loop, NodeAddress node, Set<Topic> topics, Supplier<Logins.Handshake> login, Events events) {
        this.loop = loop;
        this.node = node;
        this.login = login;
        this.events = events;
        topics.stream()
                .filter(topic -> node.isOwn() || !topic.isAboutCluster())
                .sorted()
                .forEach(topic -> requests.put(topic.nameInPage(), topic.request()));
    }

    NodeAddress node() {
        return node;
    }

    /** Asks once more, unless replies are still to come. */
    void ask() {
        if (roundsToPause > 0) {
            roundsToPause--;
        } else if (upstream == null) {
            Logins.Handshake handshake = login.get();
            loginRequests = handshake.requests();
            upstream = Upstream.open(loop, handshake.opener(), MAX_REPLY_BYTES, this);
        } else if (isConnected && missingForLogin == 0 && awaited.isEmpty()) {
            awaited.addAll(requests.keySet());
            for (Map.Entry<String, byte[][]> each : requests.entrySet()) {
                upstream.send(isAskedByLoad(each.getKey()) ? SLOTS_BY_LOAD : each.getValue());
            }
        } else if (++silentRounds > MAX_SILENT_ROUNDS) {
            upstream.close("it does not answer");
        }
    }

    /** A node shows that it measures the load of slots by the stats in its latest reply. */
    private boolean isAskedByLoad(String topic) {
        byte[] reply = latest.get(topic);
        return topic.equals(SLOT_STATS) && reply != null && Ascii.string(reply).contains("cpu-usec");
    }

    @Override
    public void connected() {
        isConnected = true;
        missingForLogin = loginRequests.size();
        if (upstream != null) {
            loginRequests.forEach(upstream::send);
        }
        ask();
    }

    private void repliedToLogin(byte[] bytes, int from, int to) {
        if (bytes[from] != '-') {
            missingForLogin--;
            ask();
        } else if (upstream != null) {
            roundsToPause = ROUNDS_AFTER_REFUSAL;
            upstream.close(new String(bytes, from + 1, to - from - 3, StandardCharsets.UTF_8));
        }
    }

    @Override
    public void replied(byte[] bytes, int from, int to) {
        silentRounds = 0;
        if (missingForLogin > 0) {
            repliedToLogin(bytes, from, to);
            return;
        }
        String topic = awaited.remove();
        byte[] reply = Arrays.copyOfRange(bytes, from, to);
        if (isFinal(reply) && !isAskedByLoad(topic)) {
            requests.remove(topic);
        }
        if (!Arrays.equals(reply, latest.put(topic, reply))) {
            events.changed(node, topic, reply);
        }
    }

    /**
     * Whether the answer would be the same next time: an error for lack of a login, of a permission or of a directive.
     * The node counts and logs such errors, so they must not come every second.
     */
    private static boolean isFinal(byte[] reply) {
        String start = new String(reply, 0, Math.min(reply.length, LONGEST_CODE), StandardCharsets.US_ASCII);
        return start.startsWith("-NOAUTH") || start.startsWith("-NOPERM") || start.startsWith("-ERR");
    }

    @Override
    public void replyIsTooLarge() {
        Objects.requireNonNull(upstream).close("a reply is larger than " + MAX_REPLY_BYTES + " bytes");
    }

    @Override
    public void closed(String reason, long unsent) {
        upstream = null;
        isConnected = false;
        silentRounds = 0;
        awaited.clear();
        latest.clear();
        if (!isEnded) {
            events.silent(node, reason);
        }
    }

    void end() {
        isEnded = true;
        if (upstream != null) {
            upstream.close("nobody watches");
        }
    }
}
