package dev.rondo.server.backup.node;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.BackupSourceStatus;
import dev.rondo.server.backup.SnapshotStep;
import dev.rondo.server.backup.UnavailableException;
import dev.rondo.server.backup.store.Supplement;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.net.Connection;
import dev.rondo.server.persistence.snapshot.SnapshotSource;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.resp.Ascii;
import java.util.BitSet;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives each connection that reads a snapshot its {@link SnapshotSession}. Thread-safe. */
public final class SnapshotSessions {
    /** Each has a thread, and may keep old values. The schedule gets one beyond this number. */
    private static final int MAX_SESSIONS = 8;
    /** Enough for any set of slots. */
    private static final int MAX_ARGUMENT_BYTES = 1 << 17;

    private final NodeRuntime runtime;
    final Config config;
    final Supplier<Node> node;
    final SnapshotSource source;
    final BackupCluster cluster;
    final BackupStats stats;
    private final String run;
    private final Map<Connection, SnapshotSession> sessions = new ConcurrentHashMap<>();

    public SnapshotSessions(
            NodeRuntime runtime, Config config, Supplier<Node> node, SnapshotSource source, BackupCluster cluster) {
        this.runtime = runtime;
        this.stats = new BackupStats(runtime);
        this.run = Long.toHexString(runtime.random().nextLong());
        this.config = config;
        this.node = node;
        this.source = source;
        this.cluster = cluster;
    }

    /** RONDO SNAPSHOT step [argument]. */
    public CommandSpec subcommand() {
        return CommandSpec.subcommand("rondo", "snapshot", -3)
                .flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.NO_MULTI, Flag.CONNECTION_STATE, Flag.ALL_DATABASES)
                .routing(Routing.ONE_NODE)
                .runs(this::step);
    }

    private void step(Call call) {
        SnapshotStep step = Stream.of(SnapshotStep.values())
                .filter(each -> Arguments.is(call.argument(2), each.name().toLowerCase(Locale.ROOT)))
                .findAny()
                .orElseThrow(CommandException::syntax);
        byte[] argument = call.count() > 3 ? call.argument(3) : new byte[0];
        if (call.count() > 4 || argument.length > MAX_ARGUMENT_BYTES) {
            throw CommandException.syntax();
        }
        if (step == SnapshotStep.DONE && !config.get(Config.BACKUP_TARGET).isEmpty() && !isFromSchedule(call)) {
            call.reply().bulk(new byte[0]); // other backups must not hide a schedule that fails
            return;
        }
        if (Stream.of(Supplement.values()).anyMatch(each -> SnapshotStep.of(each) == step && !mayRead(call, each))) {
            call.reply().bulk(new byte[0]);
            return;
        }
        Connection connection = Client.of(call).connection();
        sessionOf(call)
                .submit(step, Ascii.string(argument))
                .whenComplete((bytes, failure) -> connection.resume(reply -> {
                    if (failure == null) {
                        reply.bulk(bytes);
                    } else {
                        reply.error(errorOf(failure));
                    }
                }));
        connection.suspend();
    }

    /** A backup must show nothing that its user could not read otherwise, so a renamed command counts as denied. */
    private boolean mayRead(Call call, Supplement supplement) {
        byte[][] request =
                Stream.of(supplement.command().split("\\|")).map(Ascii::bytes).toArray(byte[][]::new);
        CommandTable commands = node.get().commands();
        return isFromSchedule(call)
                || !commands.renamed().concerns(request)
                        && node.get()
                                .access()
                                .mayRun(Client.of(call), requireNonNull(commands.named(request)), request);
    }

    private static boolean isFromSchedule(Call call) {
        return Client.of(call).login().account().isOfNode();
    }

    static String errorOf(Throwable failure) {
        return (failure instanceof UnavailableException ? "TRYAGAIN " : "ERR ") + failure.getMessage();
    }

    /** Notes that a client wants a snapshot and no stream of changes. */
    public void open(Call call) {
        sessionOf(call);
    }

    /** Answers SYNC. Returns false unless {@link #open} was called for the client. */
    public boolean sendSnapshot(Call call) {
        Connection connection = Client.of(call).connection();
        if (!sessions.containsKey(connection)) {
            return false;
        }
        new SyncReply(runtime, sessionOf(call), connection, () -> {}).start(() -> "");
        connection.suspendInBackground();
        return true;
    }

    /** A snapshot that a stream of changes will follow. */
    public interface FullSync {
        /** Called at the moment that the snapshot shows, with every slot locked. Must not block. */
        void moment();

        /** The line before the snapshot. */
        String header();

        Dialect dialect();

        /** Called if the snapshot has a key that the replica can't load. */
        void refuse(String reason);
    }

    /** Answers PSYNC. The session ends with the snapshot, and the connection stays open. */
    public void sendSnapshot(Call call, FullSync sync) {
        Connection connection = Client.of(call).connection();
        SnapshotSession session = sessionOf(call);
        session.belongsTo(sync);
        Runnable end = () -> {
            sessions.remove(connection, session);
            session.close();
        };
        new SyncReply(runtime, session, connection, end).start(sync::header);
        connection.suspendInBackground();
    }

    private synchronized SnapshotSession sessionOf(Call call) {
        if (!node.get()
                .access()
                .mayReadAnyKeyWith(call.caller(), call.database().number(), call.spec(), call.arguments())) {
            throw new CommandException("NOPERM A snapshot needs the permission to read all keys");
        }
        Connection connection = Client.of(call).connection();
        if (!isFromSchedule(call) && !sessions.containsKey(connection) && sessions.size() >= MAX_SESSIONS) {
            throw new CommandException("TRYAGAIN Too many clients read snapshots from this node");
        }
        Client.of(call).pin();
        return sessions.computeIfAbsent(connection, any -> {
            SnapshotSession session = new SnapshotSession(runtime, this, connection.usesTls());
            connection.whenClosed(session::close);
            return session.start(() -> {
                if (sessions.remove(connection) != null && connection.isOpen()) {
                    connection.close();
                }
            });
        });
    }

    /** Whether other nodes may have replaced this one. */
    boolean mayBeReplaced() {
        return cluster.isReplica()
                || node.get()
                        .ownership()
                        .lease()
                        .isOver(runtime.nanoTime(), node.get().clock().nowMs());
    }

    /** The users, as an ACL file has them. They have only the hashes of their passwords. */
    byte[] users() {
        return Ascii.bytes(node.get().access().users().all().stream()
                .map(user -> user + "\n")
                .collect(Collectors.joining()));
    }

    BackupSourceStatus status(boolean withTls) {
        Databases databases = node.get().databases();
        BitSet served = new BitSet();
        BitSet held = new BitSet();
        for (Slot slot : databases.get(0).slots()) {
            served.set(slot.index(), slot.isPrimary());
            held.set(slot.index(), slot.role() != Slot.Role.ABSENT);
        }
        NodeMemory memory = databases.memory();

        return new BackupSourceStatus(
                cluster.id(),
                run,
                cluster.peers(withTls),
                cluster.commonCut() != null,
                served,
                held,
                databases.count(),
                databases.existing().stream().mapToLong(Keyspace::primaryKeys).sum(),
                memory.usage().dataBytes(),
                memory.policy().roomForDataBytes(),
                Math.max(
                        0,
                        node.get().commitMode().diskCapacityBytes()
                                - memory.usage().dataBytes()),
                node.get().commandStats().sum(shard -> shard.evicted));
    }
}
