package dev.rondo.server.bootstrap;

import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.cluster.commands.AofTracker;
import dev.rondo.server.cluster.commands.RoleCommand;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.persistence.AofReplayer;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.psync.ReplicaOf;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A single server: no other nodes, and a snapshot or an AOF on disk. */
final class SingleNode implements NodeForm {
    private static final Logger log = LoggerFactory.getLogger(NodeLifecycle.class);

    private final CoreParts core;

    SingleNode(NodeSetup setup) throws StartException {
        this.core = new CoreParts(setup, setup.wallClock(), setup.newDatabases(), null);
    }

    @Override
    public CoreParts core() {
        return core;
    }

    @Override
    public CommitMode newCommitMode() {
        CommitPath observer = core.setup.hooks().observer().follow(core.databases, core::commands);
        return core.storage.commits(new ConfiguredCommits(core.config), (effects, nowMs) -> {
            core.feed.append(effects);
            observer.commit(effects, nowMs);
        });
    }

    @Override
    public ClientPorts newPorts(NodeParts parts, PrimaryRole primaryRole) {
        return new ClientPorts() {
            @Override
            public void complete(List<CommandSpec> commands, List<CommandSpec> ofRondo, @Nullable SafetyCheck safety) {
                commands.addAll(Commands.ofCluster(core, null, null, null, ofRondo));
                commands.addAll(
                        Commands.ofReplicas(core, new AofTracker(core.storage.aof(), () -> 0), RoleCommand.plain()));
                commands.replaceAll(primaryRole::adapt);
            }

            @Override
            public RequestHandler newHandler() {
                return new Dispatcher(core.node());
            }
        };
    }

    /** While the files are loaded, clients learn that they have to wait. */
    @Override
    public void start(Listener listener) throws StartException, IOException {
        listener.bind();
        if (core.storage.hasFiles()) {
            listener.serve();
        }
        AofReplayer replayer = new AofReplayer(core.node());
        core.storage.load(replayer, core.clock.nowMs());
        FolderChecks.checkLoadedAof(core.config, core.databases);
        if (replayer.failed() > 0) {
            log.warn("{} commands of the append-only log have failed", replayer.failed());
        }
        core.engine.scripts().functions().announceTo(announcement -> core.logLibrary(announcement, 0));
        core.config.whenChanged(core.storage::follow);
        ReplicaOf.beginAsConfigured(core.config, core.databases);
    }

    @Override
    public String describe() {
        return "plain";
    }

    @Override
    public String startingSentence() {
        return "The node is starting: it loads its data.";
    }

    @Override
    public void saveAtEnd() {
        core.storage.endWithSnapshot();
    }
}
