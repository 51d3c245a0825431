package dev.rondo.server.command.migrate;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.TaskQueue;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.command.Redaction;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.net.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * MIGRATE: moves keys to another server. The command runs twice:
 *
 * <ul>
 *   <li>The first run serializes the values of the keys and suspends the client. Then another thread sends the values
 *       ({@link Migration}). Nothing is locked during this time.
 *   <li>The second run starts when the other thread is done, and passes all gates again. It removes the keys that the
 *       target has accepted. If a key was written to in the meantime, it stays with its new value, and the client
 *       receives an error.
 * </ul>
 */
public final class MigrateCommand {
    private static final int MAX_AT_ONCE = 8;
    private static final int MAX_WAITING = 256;
    private static final int IDLE_SECONDS = 10;

    private final NodeParts parts;
    private final IdleTargets idleTargets;
    private final TaskQueue senders;

    public MigrateCommand(NodeParts parts) {
        NodeRuntime runtime = parts.runtime();
        this.parts = parts;
        this.idleTargets = new IdleTargets(runtime, MAX_AT_ONCE, Duration.ofSeconds(IDLE_SECONDS), this::countIdle);
        this.senders = new TaskQueue(runtime.newExecutor("migrate", MAX_AT_ONCE), MAX_WAITING);
    }

    private void countIdle(int more) {
        parts.node().get().network().idleMigrateConnections.add(more);
    }

    public List<CommandSpec> commands() {
        return List.of(command("migrate", -6)
                .flags(Flag.WRITE, Flag.MOVABLEKEYS, Flag.NETWORK_IO)
                .acl(Category.KEYSPACE, Category.DANGEROUS)
                .keys(3, 3, 1, "RW", "access", "delete")
                .keysBehind("KEYS", -2, "RW", "access", "delete", "incomplete")
                .keyFinder(MigrateOptions::keyPositions)
                .tips("nondeterministic_output")
                .redacts(Redaction.behindWords(MigrateOptions::secretsBehind))
                .runs(this::migrate));
    }

    private void migrate(Call call) {
        Client client = Client.of(call);
        Migration sent = client.request().takeUnfinished(Migration.class);
        if (sent != null && sent.isOf(call.arguments())) {
            finish(call, sent);
        } else {
            begin(call, client);
        }
    }

    // ---- first run ----

    private void begin(Call call, Client client) {
        MigrateOptions options = MigrateOptions.parse(call);
        List<Migration.Item> items = items(call, options.keys());
        if (items.isEmpty()) {
            call.reply().simple("NOKEY");
            return;
        }
        if (!call.mayWait()) {
            throw new CommandException("ERR MIGRATE waits for another server, which a transaction or script can't");
        }
        Migration migration = new Migration(
                call.arguments(),
                options,
                items,
                call.isCluster(),
                parts.node().get().clock());
        Connection connection = client.connection();
        byte[][] request = call.arguments();
        Runnable sending = () -> {
            migration.run(parts.sockets(), parts.outgoingTls().get(), idleTargets);
            connection.retry(request);
        };
        if (!senders.offer(sending)) {
            throw new CommandException("ERR Too many clients migrate keys at this moment");
        }
        client.request().unfinished(migration);
        call.deferReply(); // the statistics count only the second run
        connection.suspend(() -> {
            senders.remove(sending);
            migration.abandon();
        });
    }

    private static List<Migration.Item> items(Call call, byte[][] keys) {
        call.requireAgreedTime(); // the target gets times to live
        List<Migration.Item> items = new ArrayList<>();
        Set<Key> seen = new HashSet<>();
        for (byte[] key : keys) {
            Entry entry = call.keys().read(key);
            if (entry != null && seen.add(new Key(key))) {
                byte[] payload = call.memory().dump(entry);
                Migration.Origin origin =
                        new Migration.Origin(key, swaps(call, key), entry.version(), entry.expireAtMs());
                items.add(new Migration.Item(origin, payload));
            }
        }
        return items;
    }

    private static int swaps(Call call, byte[] key) {
        return call.keys().slotOf(key).position().swaps();
    }

    // ---- second run ----

    private static void finish(Call call, Migration sent) {
        int kept = sent.options().copy() ? 0 : remove(call, sent.taken());
        if (sent.error() != null) {
            throw new CommandException(sent.error());
        }
        if (kept > 0) {
            throw new CommandException(
                    "ERR " + kept + " of the keys were written to while they were sent. What they hold"
                            + " now is here, what they held before is there: repeat MIGRATE with REPLACE");
        }
        call.reply().ok();
    }

    /**
     * Removes the keys that were not written to since they were sent. Returns the number of keys that were written to.
     */
    private static int remove(Call call, List<Migration.Origin> sent) {
        List<byte[]> effect = new ArrayList<>(List.of(KeyExpiry.DEL));
        int kept = 0;
        for (Migration.Origin each : sent) {
            Entry present = call.keys().peek(each.key());
            if (present != null && present.version() == each.version() && swaps(call, each.key()) == each.swaps()) {
                call.keys().delete(each.key());
                effect.add(each.key());
            } else if (present != null || !isOver(call, each)) {
                kept++;
            }
        }
        if (effect.size() > 1) {
            call.effects().propagate(effect.toArray(new byte[0][]));
        }
        return kept;
    }

    private static boolean isOver(Call call, Migration.Origin each) {
        return each.expireAtMs() != Entry.NO_EXPIRY && call.isPast(each.expireAtMs());
    }
}
