package dev.rondo.server.client;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Faults;
import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.ReplyWriter;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs work that waits for the disk, on behalf of one client. A new thread does the work. The client is suspended until
 * it gets its reply, which it gets even if the work fails. A transaction must reply at once, so there the event loop
 * does the work.
 */
public final class DiskWork {
    private DiskWork() {}

    /** Runs {@code work} and answers the client with the result. */
    public static void answer(Call call, String threadName, Supplier<Consumer<ReplyWriter>> work) {
        Client client = Client.of(call);
        if (client.isInTransaction()) {
            work.get().accept(call.reply());
            return;
        }
        Connection connection = client.connection();
        NodeRuntime runtime = connection.runtime();
        byte[][] request = call.arguments();
        runtime.spawn(threadName, () -> connection.resume(confirmed(runtime, client, Faults.replyOf(request, work))));
        connection.suspend();
    }

    /** Waits for the other nodes if the work has changed the cluster's state. */
    private static Consumer<ReplyWriter> confirmed(NodeRuntime runtime, Client client, Consumer<ReplyWriter> answer) {
        String error = runtime.join(client.request().takeConfirmation());
        return error.isEmpty()
                ? answer
                : reply -> {
                    reply.error(error);
                    Clients.closeIfDeleted(client);
                };
    }
}
