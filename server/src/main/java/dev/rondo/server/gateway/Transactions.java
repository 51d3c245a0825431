package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.server.command.Client;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Transaction;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * WATCH and EXEC through the gateway. MULTI and the queue are on this node. EXEC sends the whole transaction to the
 * node of its keys at once. If that node no longer serves them, nothing was executed, and the transaction goes to the
 * next one. A client that watches keys has a connection of its own to their node. Confined to one event loop.
 */
final class Transactions {
    private static final int NONE = -1;
    private static final byte[] OK = Ascii.bytes("+OK\r\n");
    private static final byte[] MULTI = Ascii.bytes("MULTI");
    private static final byte[] WATCH = Ascii.bytes("WATCH");
    private static final byte[] UNWATCH = Ascii.bytes("UNWATCH");

    private final Peers peers;
    private final Advice advice;

    Transactions(Peers peers, Advice advice) {
        this.peers = peers;
        this.advice = advice;
    }

    // ---- WATCH ----

    /** Runs WATCH, on the connection that watches keys already if there is one. */
    void watch(Guest guest, byte[][] arguments, Consumer<byte[]> answer) {
        Link present = guest.watching();
        List<byte[][]> commands =
                peers.mayCrossSlots() ? List.<byte[][]>of(acrossSlots(guest, arguments)) : onOneNode(guest, arguments);
        if (commands.isEmpty()) {
            answer.accept(advice.crossSlot(true));
            return;
        }
        byte[][] last = commands.get(commands.size() - 1);
        Consumer<byte[]> watched = reply -> {
            Link link = guest.watching();
            boolean hasMoved = Replies.isNull(reply);
            if (hasMoved && link != null) {
                link.close("the watched keys have moved"); // so EXEC will be told that they have changed
            } else if (present == null && Replies.isError(reply)) {
                unwatch(guest);
            }
            answer.accept(hasMoved ? OK : reply);
        };
        Request request = new Request(guest, last, KeySlot.of(last[1]), true, advice.onCrossSlot(true, watched))
                .behind(commands.subList(0, commands.size() - 1))
                .keepingLink();
        guest.submit(present == null ? request.alone() : request.on(present));
    }

    /** A node watches any keys if it serves the first one. So a further WATCH begins with a key that it has already. */
    private static byte[][] acrossSlots(Guest guest, byte[][] arguments) {
        List<byte[]> words = new ArrayList<>(List.of(arguments));
        if (guest.watching() != null) {
            words.add(1, guest.watchedKey());
        }
        return words.toArray(byte[][]::new);
    }

    /** One command for each key, since keys on one node can have different slots. Empty if they have several nodes. */
    private List<byte[][]> onOneNode(Guest guest, byte[][] arguments) {
        Member owner = peers.ownerOf(KeySlot.of(guest.watching() == null ? arguments[1] : guest.watchedKey()));
        List<byte[][]> commands = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            Member other = peers.ownerOf(KeySlot.of(arguments[i]));
            if (owner != null && other != null && !owner.id().equals(other.id())) {
                return List.of();
            }
            commands.add(new byte[][] {WATCH, arguments[i]});
        }
        return commands;
    }

    /** Ends the watches of a client. */
    void unwatch(Guest guest) {
        Link link = guest.watching();
        guest.watchesNothing();
        if (link != null && !link.isClosed()) {
            link.send(Link.IGNORED, UNWATCH);
            peers.giveBack(link);
        }
    }

    // ---- EXEC ----

    /** Whether the transaction of a client has keys. If not, this node can run or refuse it. */
    boolean isForOtherNodes(Guest guest) {
        Transaction transaction = guest.client().transaction();
        return transaction.isOpen()
                && !transaction.isBroken()
                && (guest.watching() != null || !transaction.slots().isEmpty());
    }

    /** Sends a transaction to the node of its first key. This ends it for the client. */
    void exec(Guest guest, byte[][] arguments, Consumer<byte[]> place) {
        Client client = guest.client();
        Transaction transaction = client.transaction();
        Consumer<byte[]> answer = advice.onCrossSlot(Dispatcher.couldCrossSlots(transaction), place);
        List<Integer> slots = transaction.slots();
        int slot = slots.isEmpty() ? NONE : slots.get(0);
        boolean crossesSlots = slots.size() > 1;
        boolean takesLong = transaction.lane() != CommandSpec.Lane.EVENT_LOOP || crossesSlots;
        List<byte[][]> commands = new ArrayList<>();
        commands.add(new byte[][] {MULTI});
        transaction.queue().forEach(queued -> commands.add(queued.arguments()));
        Request request = new Request(guest, arguments, slot, !transaction.writes(), answer).behind(commands);
        transaction.close();
        if (crossesSlots && !peers.mayCrossSlots()) {
            unwatch(guest);
            answer.accept(Request.error(Errors.CROSS_SLOT));
            return;
        }
        Link watching = guest.watching();
        guest.watchesNothing();
        if (watching != null) {
            execWatched(guest, request, watching, slot, answer);
        } else {
            guest.submit(takesLong ? request.alone() : request);
        }
    }

    private void execWatched(Guest guest, Request request, Link watching, int slot, Consumer<byte[]> answer) {
        if (!watching.isClosed() && (slot == NONE || peers.mayCrossSlots() || isServedBy(watching.member, slot))) {
            guest.submit(request.on(watching));
            return;
        }
        boolean hasMoved = watching.isClosed() || !isServedBy(watching.member, KeySlot.of(guest.watchedKey()));
        watching.close("the transaction runs on another node");
        answer.accept(hasMoved ? request.nothing() : Request.error(Errors.CROSS_SLOT));
    }

    private boolean isServedBy(Member member, int slot) {
        Member owner = peers.ownerOf(slot);
        return owner != null && owner.id().equals(member.id());
    }
}
