package dev.rondo.server;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.ConfigReader;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.Ownership;
import dev.rondo.server.dispatch.SharedState;
import dev.rondo.server.dispatch.StorageState;
import dev.rondo.server.engine.ClientService;
import dev.rondo.server.engine.ConfiguredTls;
import dev.rondo.server.engine.ConfiguredUsers;
import dev.rondo.server.engine.Engine;
import dev.rondo.server.engine.EngineCommands;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replay.DirectReplay;
import dev.rondo.server.replay.ShadowKeyspace;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Engine} with the classic data types, and the clients that a test opened. It has two event loops and a free
 * port on loopback, but no files and no other nodes. Directives are given as name, value, name, value...
 */
public final class PlainEngine implements AutoCloseable {
    private static final Clock WALL_CLOCK = Clock.of(NodeRuntime.system());

    private final ShadowKeyspace shadow = new ShadowKeyspace(new DirectReplay());
    private final List<WireClient> clients = new CopyOnWriteArrayList<>();
    private final Engine engine;
    private final NodeParts parts;
    private final Listener listener;

    public PlainEngine(String... directives) {
        this(reader(directives), WALL_CLOCK, UnaryOperator.identity(), false);
    }

    /** For tests of commands. Closing it fails if a write did not replay: see {@link ShadowKeyspace}. */
    public static PlainEngine shadowed(String... directives) {
        return shadowed(WALL_CLOCK, directives);
    }

    public static PlainEngine shadowed(Clock clock, String... directives) {
        return new PlainEngine(reader(directives), clock, UnaryOperator.identity(), true);
    }

    public static PlainEngine shadowed(Clock clock, UnaryOperator<CommitMode> commits, String... directives) {
        return new PlainEngine(reader(directives), clock, commits, true);
    }

    public static PlainEngine withClock(Clock clock, String... directives) {
        return new PlainEngine(reader(directives), clock, UnaryOperator.identity(), false);
    }

    /** Puts something between the dispatcher and the commit mode, which commits at once. */
    public static PlainEngine withCommits(UnaryOperator<CommitMode> commits) {
        return new PlainEngine(reader(), WALL_CLOCK, commits, false);
    }

    /** Takes the directives from a configuration file. Its folder is {@code dir}. */
    public static PlainEngine withFile(Path file) {
        ConfigReader reader = reader();
        reader.file(file).option("dir", file.getParent().toString());
        return new PlainEngine(reader, WALL_CLOCK, UnaryOperator.identity(), false);
    }

    private static ConfigReader reader(String... directives) {
        ConfigReader reader = new ConfigReader(new Config());
        reader.option("cluster-enabled", "no");
        reader.option("io-threads", "2");
        reader.option("save", "");
        for (int i = 0; i < directives.length; i += 2) {
            reader.option(directives[i], directives[i + 1]);
        }
        return reader;
    }

    private PlainEngine(ConfigReader reader, Clock clock, UnaryOperator<CommitMode> commits, boolean isShadowed) {
        try {
            Config config = reader.finish();
            config.secrets().load();
            // The port 0 is any free one, but beside a port with TLS it is none.
            config.correct(Config.PORT, config.get(Config.TLS_PORT) == 0 ? 0 : FreePorts.takeOne());
            Databases databases = new Databases(
                    NodeRuntime.system(), config.get(Config.DATABASES), Slot.Role.PRIMARY, BuiltIns.TYPES);
            engine = new Engine(Sockets.system(), config, clock, databases, Relay.NONE);
            ConfiguredTls tls = new ConfiguredTls(NodeRuntime.system());
            parts = engine.newParts(
                    tls::outgoing, SharedState.NONE, PlainEngine::refuseToStop, PlainEngine::refuseToStop);

            List<CommandFamily> families =
                    BuiltIns.families(BuiltIns.DEFINITIONS, () -> config.get(Config.MAX_BULK_BYTES));
            List<CommandSpec> commands = new ArrayList<>(EngineCommands.ofData(families));
            commands.addAll(EngineCommands.ofNode(parts, families));
            CommitPath path = isShadowed ? shadow.follow(databases, this::commands) : (effects, nowMs) -> {};
            CommitMode mode = commits.apply(CommitMode.async(path, slot -> 0, new NoReplicas()));
            Node node = engine.newNode(commands, Ownership.ALL_SLOTS, mode, new NoFiles());
            new ConfiguredUsers(config, node.access().users(), node.access().rules(), false).load();

            ClientService service =
                    new ClientService(engine, parts, List.of("127.0.0.1"), () -> new Dispatcher(node), text -> {});
            listener = service.listener();
            tls.apply(config, listener, engine.housekeeping());
            service.applyDirectives();
            listener.open();
            config.correct(Config.PORT, listener.port());
            service.startTasks();
        } catch (ConfigException | StartException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void refuseToStop() {
        throw new UnsupportedOperationException("only a node can be shut down");
    }

    public CommandTable commands() {
        return engine.node().commands();
    }

    public int port() {
        return listener.port();
    }

    /** A new client, closed with the engine. */
    public WireClient connect() {
        WireClient client = WireClient.to(port());
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        clients.forEach(WireClient::close);
        listener.close();
        engine.scripts().close(Duration.ZERO);
        engine.housekeeping().close();
        engine.heap().close();
        parts.slowReplies().close();
        shadow.takeDifference().ifPresent(difference -> {
            throw difference;
        });
    }

    private static final class NoReplicas implements CommitRules {
        @Override
        public boolean waitsForReplicas() {
            return false;
        }

        @Override
        public long timeoutMs() {
            return 60_000;
        }

        @Override
        public WithoutReplicas withoutReplicas() {
            return WithoutReplicas.REFUSE;
        }

        @Override
        public int minReplicas() {
            return 0;
        }
    }

    private static final class NoFiles implements StorageState {
        @Override
        public boolean isHealthy() {
            return true;
        }

        @Override
        public boolean isLoading() {
            return false;
        }

        @Override
        public @Nullable String refusal() {
            return null;
        }

        @Override
        public boolean hasAofFailed() {
            return false;
        }

        @Override
        public long aofBufferBytes() {
            return 0;
        }

        @Override
        public void writeInfo(InfoText text) {}

        @Override
        public void resetStats() {}

        @Override
        public void tick() {}

        @Override
        public void saveLast() {}

        @Override
        public void endWithoutSaving() {}
    }
}
