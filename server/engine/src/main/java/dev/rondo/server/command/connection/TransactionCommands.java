package dev.rondo.server.command.connection;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandSpec.TransactionRole;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import java.util.List;

/** MULTI, EXEC, DISCARD, WATCH and UNWATCH. The dispatcher queues the commands of a transaction and runs its EXEC. */
public final class TransactionCommands {
    private TransactionCommands() {}

    public static List<CommandSpec> commands() {
        return List.of(
                spec("multi", 1, TransactionRole.MULTI)
                        .flags(Flag.FAST, Flag.ALLOW_BUSY)
                        .notQueued()
                        .routing(Routing.CONNECTION)
                        .runs(TransactionCommands::multi),
                spec("exec", 1, TransactionRole.EXEC)
                        .flags(Flag.SKIP_SLOWLOG)
                        .notQueued()
                        .routing(Routing.CONNECTION)
                        .runs(TransactionCommands::exec),
                spec("discard", 1, TransactionRole.DISCARD)
                        .flags(Flag.FAST, Flag.ALLOW_BUSY)
                        .notQueued()
                        .routing(Routing.CONNECTION)
                        .runs(TransactionCommands::discard),
                spec("watch", -2, TransactionRole.WATCH)
                        .flags(Flag.FAST, Flag.ALLOW_BUSY)
                        .keys(1, -1, 1, "RO")
                        .notQueued()
                        .runs(TransactionCommands::watch),
                spec("unwatch", 1, TransactionRole.UNWATCH)
                        .flags(Flag.FAST, Flag.ALLOW_BUSY)
                        .routing(Routing.CONNECTION)
                        .runs(TransactionCommands::unwatch));
    }

    private static CommandSpec spec(String name, int arity, TransactionRole role) {
        return command(name, arity)
                .flags(Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.CONNECTION_STATE)
                .acl(Category.TRANSACTION)
                .transactionRole(role);
    }

    private static void multi(Call call) {
        Transaction transaction = Client.of(call).transaction();
        if (transaction.isOpen()) {
            throw new CommandException("ERR MULTI calls can not be nested");
        }
        transaction.open();
        call.reply().ok();
    }

    /** Called only outside a transaction. */
    private static void exec(Call call) {
        throw new CommandException("ERR EXEC without MULTI");
    }

    private static void discard(Call call) {
        Transaction transaction = Client.of(call).transaction();
        if (!transaction.isOpen()) {
            throw new CommandException("ERR DISCARD without MULTI");
        }
        transaction.close();
        call.reply().ok();
    }

    private static void watch(Call call) {
        Transaction transaction = Client.of(call).transaction();
        if (transaction.isOpen()) {
            throw new CommandException(Errors.WATCH_INSIDE_MULTI);
        }
        for (int i = 1; i < call.count(); i++) {
            byte[] key = call.argument(i);
            call.keys().peek(key); // removes an expired key now, so that its later removal does not count as a change
            transaction.watch(call.keys().slotOf(key), call.stored(key), call.expiryTimeMs());
        }
        call.reply().ok();
    }

    private static void unwatch(Call call) {
        Client.of(call).transaction().unwatch();
        call.reply().ok();
    }
}
