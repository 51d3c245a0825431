package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * WATCH and EXEC through the gateway. MULTI and the queue are on this node. EXEC sends the whole transaction to the
 * node of its keys at once. If that node no longer serves them, nothing was executed, and the transaction goes to the
 * next one. A client that watches keys has an exclusive link to their node. Confined to one event loop.
 */
final class TransactionForwarder {
    private static final int NONE = -1;
    private static final byte[] OK = Ascii.bytes("+OK\r\n");
    private static final byte[] MULTI = Ascii.bytes("MULTI");
    private static final byte[] WATCH = Ascii.bytes("WATCH");
    private static final byte[] UNWATCH = Ascii.bytes("UNWATCH");

    private final Router router;
    private final ScriptForwarder scripts;
    private final CrossSlotHint crossSlotHint;

    TransactionForwarder(Router router, ScriptForwarder scripts, CrossSlotHint crossSlotHint) {
        this.router = router;
        this.scripts = scripts;
        this.crossSlotHint = crossSlotHint;
    }

    // ---- WATCH ----

    /** Runs WATCH, on the connection that watches keys already if there is one. */
    void watch(ProxySession session, byte[][] arguments, Consumer<byte[]> onReply) {
        if (session.client().isInTransaction()) {
            onReply.accept(ForwardedRequest.error(Errors.WATCH_INSIDE_MULTI));
            return;
        }
        Link present = session.watchLink();
        List<byte[][]> commands = router.mayCrossSlots()
                ? List.<byte[][]>of(acrossSlots(session, arguments))
                : onOneNode(session, arguments);
        if (commands.isEmpty()) {
            onReply.accept(crossSlotHint.crossSlot(true));
            return;
        }
        byte[][] last = commands.getLast();
        Consumer<byte[]> watched = reply -> {
            Link link = session.watchLink();
            boolean hasMoved = EncodedReplies.isNull(reply);
            if (hasMoved && link != null) {
                link.close("the watched keys have moved"); // so EXEC will be told that they have changed
            } else if (present == null && EncodedReplies.isError(reply)) {
                unwatch(session);
            }
            onReply.accept(hasMoved ? OK : reply);
        };
        ForwardedRequest request = new ForwardedRequest(
                        session, last, KeySlot.of(last[1]), true, crossSlotHint.onCrossSlot(true, watched))
                .precededBy(commands.subList(0, commands.size() - 1))
                .keepingLink();
        session.submit(present == null ? request.exclusive() : request.on(present));
    }

    /** A node watches any keys if it serves the first one. So a further WATCH begins with a key that it has already. */
    private static byte[][] acrossSlots(ProxySession session, byte[][] arguments) {
        List<byte[]> words = new ArrayList<>(List.of(arguments));
        if (session.watchLink() != null) {
            words.add(1, session.watchedKey());
        }
        return words.toArray(byte[][]::new);
    }

    /** One command for each key, since keys on one node can have different slots. Empty if they have several nodes. */
    private List<byte[][]> onOneNode(ProxySession session, byte[][] arguments) {
        Member owner = router.ownerOf(KeySlot.of(session.watchLink() == null ? arguments[1] : session.watchedKey()));
        List<byte[][]> commands = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            Member other = router.ownerOf(KeySlot.of(arguments[i]));
            if (owner != null && other != null && !owner.id().equals(other.id())) {
                return List.of();
            }
            commands.add(new byte[][] {WATCH, arguments[i]});
        }
        return commands;
    }

    /** Ends the watches of a client. */
    void unwatch(ProxySession session) {
        Link link = session.watchLink();
        session.clearWatchLink();
        if (link != null && !link.isClosed()) {
            link.send(Link.IGNORED, UNWATCH);
            router.release(link);
        }
    }

    // ---- EXEC ----

    /** Whether the transaction of a client has keys. If not, this node can run or refuse it. */
    boolean isForOtherNodes(ProxySession session) {
        Transaction transaction = session.client().transaction();
        return transaction.isOpen()
                && !transaction.isBroken()
                && (session.watchLink() != null || !transaction.slots().isEmpty());
    }

    /** Sends a transaction to the node of its first key. This ends it for the client. */
    void exec(ProxySession session, byte[][] arguments, Consumer<byte[]> toClient) {
        Client client = session.client();
        Transaction transaction = client.transaction();
        List<Transaction.Queued> queue = transaction.queue();
        boolean leavesState = transaction.runsOn() != CommandSpec.RunsOn.EVENT_LOOP
                || queue.stream().anyMatch(queued -> queued.spec().is(Flag.SELECTS_DATABASE));
        Consumer<byte[]> onReply = crossSlotHint.onCrossSlot(Dispatcher.couldCrossSlots(transaction), reply -> {
            if (leavesState) {
                adoptState(client, queue, reply);
            }
            toClient.accept(reply);
        });
        List<Integer> slots = transaction.slots();
        int slot = slots.isEmpty() ? NONE : slots.get(0);
        boolean crossesSlots = slots.size() > 1;
        List<byte[][]> commands = new ArrayList<>();
        commands.add(new byte[][] {MULTI});
        commands.addAll(scripts.withSources(client, queue));
        ForwardedRequest request =
                new ForwardedRequest(session, arguments, slot, !transaction.writes(), onReply).precededBy(commands);
        transaction.close();
        if (crossesSlots && !router.mayCrossSlots()) {
            unwatch(session);
            onReply.accept(ForwardedRequest.error(Errors.CROSS_SLOT));
            return;
        }
        Link watchLink = session.watchLink();
        session.clearWatchLink();
        if (watchLink != null) {
            execWatched(session, request, watchLink, slot, onReply);
        } else {
            session.submit(leavesState || crossesSlots ? request.exclusive() : request);
        }
    }

    /** Takes over what a transaction has left on its link and node: the selected database, and scripts. */
    private void adoptState(Client client, List<Transaction.Queued> queue, byte[] reply) {
        List<byte[]> replies = EncodedReplies.elements(reply);
        for (int i = 0; i < replies.size(); i++) {
            Transaction.Queued command = queue.get(i);
            scripts.remember(command, replies.get(i));
            if (command.spec().is(Flag.SELECTS_DATABASE) && !EncodedReplies.isError(replies.get(i))) {
                client.options().database(Arguments.toInt(command.arguments()[1]));
            }
        }
    }

    private void execWatched(
            ProxySession session, ForwardedRequest request, Link watchLink, int slot, Consumer<byte[]> onReply) {
        if (!watchLink.isClosed() && (slot == NONE || router.mayCrossSlots() || isServedBy(watchLink.member, slot))) {
            session.submit(request.on(watchLink));
            return;
        }
        boolean hasMoved = watchLink.isClosed() || !isServedBy(watchLink.member, KeySlot.of(session.watchedKey()));
        watchLink.close("the transaction runs on another node");
        onReply.accept(hasMoved ? request.abortedReply() : ForwardedRequest.error(Errors.CROSS_SLOT));
    }

    private boolean isServedBy(Member member, int slot) {
        Member owner = router.ownerOf(slot);
        return owner != null && owner.id().equals(member.id());
    }
}
