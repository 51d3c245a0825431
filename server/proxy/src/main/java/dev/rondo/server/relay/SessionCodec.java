package dev.rondo.server.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.User;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.ClientOptions;
import dev.rondo.server.client.session.ReplyMode;
import dev.rondo.server.client.session.Tracking;
import dev.rondo.server.client.session.TrackingOptions;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.OutputPolicy;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.pubsub.Subscriber;
import dev.rondo.server.relay.proto.RelayProtos.Session;
import dev.rondo.server.resp.Ascii;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Turns the state of a client into a message, and back on another node. A session gains no right by that:
 *
 * <ul>
 *   <li>Its user must still exist, with the same passwords. A new user of the same name is somebody else.
 *   <li>Its user must be allowed all its subscriptions. EXEC checks the queued commands anyway.
 *   <li>A WATCH counts as touched, because nobody has watched the keys in between.
 * </ul>
 *
 * <p>Thread-safe. Each method must be called on the event loop of its client, while no request of it runs.
 */
final class SessionCodec {
    /** A larger session does not move. Both nodes keep a few copies of it for a moment. */
    static final long MAX_BYTES = 8 << 20;

    private final Node node;
    private final NodeParts parts;
    private final OutputPolicy outputPolicy;

    SessionCodec(NodeParts parts) {
        this.node = parts.node().get();
        this.parts = parts;
        this.outputPolicy = new OutputPolicy(parts.config());
    }

    static boolean canMove(Client client) {
        long bytes = client.names().bytes()
                + client.transaction().queuedBytes()
                + client.subscriptions().bytes()
                + client.tracking().bytes();
        return bytes <= MAX_BYTES && !client.isPinned();
    }

    // ---- saving ----

    /** The little that one request for another node needs. */
    static Session forOneRequest(Client client) {
        return Session.newBuilder()
                .setIsLocal(true)
                .setLogin(loginOf(client))
                .setOptions(Session.Options.newBuilder()
                        .setIsResp3(client.options().isResp3())
                        .setDatabase(client.options().database()))
                .build();
    }

    Session.Builder save(Client client) {
        Session.Builder session = Session.newBuilder()
                .setId(client.id())
                .setConnectedAtMs(client.connectedAtMs())
                .setLogin(loginOf(client)
                        .setCredentials(credentials(client.login().user())))
                .setOptions(optionsOf(client))
                .setTransaction(transactionOf(client.transaction()));
        if (client.subscriptions().isSubscribed()) {
            Subscriber subscriber = client.subscriptions().subscriber(parts.broker());
            session.addAllChannels(wrap(subscriber.names(Kind.CHANNEL)))
                    .addAllPatterns(wrap(subscriber.names(Kind.PATTERN)))
                    .addAllShardChannels(wrap(subscriber.names(Kind.SHARD_CHANNEL)));
        }
        TrackingOptions tracking = client.tracking().options();
        return tracking == null ? session : session.setTracking(trackingOf(client.tracking(), tracking));
    }

    private static Session.Login.Builder loginOf(Client client) {
        return Session.Login.newBuilder()
                .setUser(client.login().account().name())
                .setIsAuthenticated(client.login().isAuthenticated());
    }

    private static ByteString credentials(User user) {
        String text = user.isEnabled() + " " + user.needsNoPassword() + " " + new TreeSet<>(user.passwordHashes());
        try {
            return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(Ascii.bytes(text)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    private static Session.Options.Builder optionsOf(Client client) {
        ClientOptions options = client.options();
        return Session.Options.newBuilder()
                .setIsResp3(options.isResp3())
                .setDatabase(options.database())
                .setIsReadOnly(options.isReadOnly())
                .setIsNoEvict(options.isNoEvict())
                .setIsNoTouch(options.isNoTouch())
                .setIsImportSource(options.isImportSource())
                .setFollowsRedirects(options.followsRedirects())
                .setDropsReplies(client.replyMode().state() == ReplyMode.State.OFF)
                .setSkipsReply(client.replyMode().state() == ReplyMode.State.SKIP_THIS)
                .setName(client.names().name())
                .setLibraryName(client.names().libraryName())
                .setLibraryVersion(client.names().libraryVersion());
    }

    private static Session.Transaction.Builder transactionOf(Transaction transaction) {
        Session.Transaction.Builder saved = Session.Transaction.newBuilder()
                .setIsOpen(transaction.isOpen())
                .setIsBroken(transaction.isBroken())
                .setIsWatching(transaction.isWatching() || transaction.isMarkedTouched());
        for (Transaction.Queued queued : transaction.queue()) {
            saved.addQueue(Session.Request.newBuilder().addAllArguments(wrap(Arrays.asList(queued.arguments()))));
        }
        return saved;
    }

    private static Session.Tracking.Builder trackingOf(Tracking tracking, TrackingOptions options) {
        return Session.Tracking.newBuilder()
                .setRedirect(options.redirect())
                .setIsBroadcast(options.broadcast())
                .setIsOptIn(options.optIn())
                .setIsOptOut(options.optOut())
                .setIsNoLoop(options.noLoop())
                .setIsCachingGiven(tracking.isCachingGiven())
                .addAllPrefixes(wrap(tracking.prefixes()));
    }

    private static List<ByteString> wrap(Collection<byte[]> arrays) {
        return arrays.stream().map(UnsafeByteOperations::unsafeWrap).toList();
    }

    // ---- restoring ----

    /**
     * Gives a new client the state of a session.
     *
     * @return why the client must be disconnected; null if it can go on
     */
    @Nullable String restore(Client client, Session session) {
        if (session.getId() != 0 && !node.clients().continueAs(client, session.getId(), session.getConnectedAtMs())) {
            return "its id is in use";
        }
        if (!logIn(client, session.getLogin())) {
            return "its user was deleted, or has other passwords";
        }
        if (session.getOptions().getDatabase() >= node.databases().count()) {
            return "this node lacks its database";
        }
        restore(client, session.getOptions());
        if (session.getIsLocal()) {
            client.options().becomesLocal();
        }
        if (session.hasTracking()) {
            restore(client, session.getTracking());
        }
        if (!restore(client.transaction(), session.getTransaction())) {
            return "this node lacks a command of its transaction";
        }
        return subscribe(client, session) ? null : "its user has lost a channel";
    }

    /** Checks the user last. A later deletion finds the client by its account. */
    private boolean logIn(Client client, Session.Login login) {
        Account account =
                login.getIsNode() ? Account.ofNode() : node.access().users().find(login.getUser());
        if (account == null) {
            return false;
        }
        client.login().account(account);
        client.login().authenticated(login.getIsAuthenticated() || login.getIsNode());
        boolean needsCheck =
                login.getIsAuthenticated() && !login.getCredentials().isEmpty();
        return !account.isDeleted() && (!needsCheck || login.getCredentials().equals(credentials(account.user())));
    }

    private static void restore(Client client, Session.Options saved) {
        ClientOptions options = client.options();
        options.protocol(saved.getIsResp3() ? 3 : 2);
        options.database(saved.getDatabase());
        options.readOnly(saved.getIsReadOnly());
        options.noEvict(saved.getIsNoEvict());
        options.noTouch(saved.getIsNoTouch());
        options.importSource(saved.getIsImportSource());
        options.followsRedirects(saved.getFollowsRedirects());
        if (saved.getDropsReplies()) {
            client.replyMode().state(ReplyMode.State.OFF);
        } else if (saved.getSkipsReply()) {
            client.replyMode().state(ReplyMode.State.SKIP_THIS);
        }
        client.names().name(saved.getName());
        client.names().libraryName(saved.getLibraryName());
        client.names().libraryVersion(saved.getLibraryVersion());
    }

    private void restore(Client client, Session.Tracking saved) {
        TrackingOptions options = new TrackingOptions(
                saved.getRedirect(),
                saved.getIsBroadcast(),
                saved.getIsOptIn(),
                saved.getIsOptOut(),
                saved.getIsNoLoop());
        parts.tracking().start(client, options, unwrap(saved.getPrefixesList()));
        if (saved.getIsCachingGiven()) {
            client.tracking().giveCaching();
        }
    }

    private boolean restore(Transaction transaction, Session.Transaction saved) {
        if (saved.getIsOpen()) {
            transaction.open();
        }
        for (Session.Request request : saved.getQueueList()) {
            byte[][] arguments = unwrap(request.getArgumentsList()).toArray(byte[][]::new);
            CommandSpec spec = node.commands().named(arguments);
            if (spec == null) {
                return false;
            }
            transaction.queue(spec, arguments);
        }
        if (saved.getIsBroken()) {
            transaction.markBroken();
        }
        if (saved.getIsWatching()) {
            transaction.keyTouched();
        }
        return true;
    }

    /** Checks the permission last. A later revocation finds the client among the subscribers. */
    private boolean subscribe(Client client, Session session) {
        subscribe(client, Kind.CHANNEL, session.getChannelsList(), session.getTerm());
        subscribe(client, Kind.PATTERN, session.getPatternsList(), session.getTerm());
        subscribe(client, Kind.SHARD_CHANNEL, session.getShardChannelsList(), session.getTerm());
        outputPolicy.apply(client);
        User user = client.login().user();
        return client.subscriptions().listensOnlyTo((kind, name) -> user.mayListenTo(name, kind == Kind.PATTERN));
    }

    private void subscribe(Client client, Kind kind, List<ByteString> names, long term) {
        for (ByteString name : names) {
            Subscriber subscriber = client.subscriptions().subscriber(parts.broker());
            subscriber.comesFromTerm(term);
            subscriber.subscribe(kind, name.toByteArray());
        }
    }

    private static List<byte[]> unwrap(List<ByteString> strings) {
        return strings.stream().map(ByteString::toByteArray).toList();
    }
}
