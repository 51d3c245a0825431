package dev.rondo.server.dispatch;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.RequestSlots;
import dev.rondo.server.client.SlotFence;
import dev.rondo.server.client.UnconfirmedReads;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitLedger;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the requests of a connection in order when some of them are repeated. The rule: after a reply that invites a
 * repeat, no later request for the same slot that the node has already received takes effect.
 *
 * <p>Every reply passes here, so no gate or command has to think of the rule. A refusal raises the client's {@link
 * SlotFence}. A reply that can still become a refusal goes to its {@link UnconfirmedReads}. Confined to one event loop.
 */
public final class RequestOrder {
    private final CommandTable commands;
    private final Execution execution;

    RequestOrder(CommandTable commands, Execution execution) {
        this.commands = commands;
        this.execution = execution;
    }

    /**
     * Describes a request; null if its command is unknown or has the wrong number of arguments.
     *
     * @param queued the commands of the client's transaction before the request
     */
    @Nullable RequestSlots describe(byte[][] arguments, List<Transaction.Queued> queued) {
        CommandSpec spec = commands.named(arguments);
        return spec == null || !spec.acceptsArity(arguments.length)
                ? null
                : new RequestSlots(spec, arguments, execution.isExec(spec) ? queued : List.of());
    }

    /** Takes note of an error reply. */
    static void failed(Client client, RequestSlots request, String error) {
        // A gateway repeats requests for its own clients. And it sends nothing behind a transaction.
        if (!client.gateway().isClient() && !(client.gateway().isSharedLink() && client.isInTransaction())) {
            fence(client, request, error);
        }
    }

    /** Fences the slots of a request if its error, without the leading '-', invites a repeat. */
    public static void fence(Client client, RequestSlots request, String error) {
        if (!RetryableErrors.isRefusal(error)) {
            return;
        }
        Set<Integer> slots = request.find();
        boolean isScript = request.spec().runsOn() != CommandSpec.RunsOn.EVENT_LOOP;
        if (!isScript || slots.stream().anyMatch(slot -> RetryableErrors.isOfNode(error, slot))) {
            // A gateway lifts the fence only for the slot of the first key.
            slots.stream()
                    .limit(client.gateway().isSharedLink() ? 1 : slots.size())
                    .forEach(slot -> client.fence().raise(slot, error));
        }
    }

    /**
     * Takes note of the commits of a request, which begin at {@code first}.
     *
     * @param request needed if the request was suspended: one over several slots has a commit in only one of them
     * @return the read, if the reply can still become a redirection; otherwise null
     */
    static UnconfirmedReads.@Nullable Read committed(
            Client client, @Nullable RequestSlots request, CommitLedger ledger, int first, boolean hasReply) {
        UnconfirmedReads reads = client.unconfirmedReads();
        if (ledger.mayRedirect(first)) {
            return hasReply ? reads.add(ledger.slotOf(first)) : null;
        }
        if (!reads.isEmpty()) {
            reads.wrote(ledger.slotOf(first));
            if (request != null) {
                request.find().forEach(reads::wrote);
            }
        }
        return null;
    }
}
