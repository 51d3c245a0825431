package dev.rondo.server.bootstrap;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.server.backup.node.BackupSchedule;
import dev.rondo.server.bootstrap.directives.BindAddresses;
import dev.rondo.server.bootstrap.directives.LogLevel;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.console.Console;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.engine.ClientService;
import dev.rondo.server.engine.ConfiguredUsers;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the parts of a node in order. It runs once, on the thread that opens the node. Another thread may stop the
 * node meanwhile.
 */
record StartSequence(NodeForm form, ClientService service, Ports ports, BackupSchedule backups, Health health) {
    private static final Logger log = LoggerFactory.getLogger(NodeLifecycle.class);

    /** Returns when the node serves clients. */
    void run() throws StartException {
        CoreParts core = form.core();
        Node node = core.node();
        ConfiguredUsers users = new ConfiguredUsers(
                core.config,
                node.access().users(),
                node.access().rules(),
                core.config.form().hasPeers());
        users.load();
        form.prepare(users);
        service.applyDirectives();
        LogLevel.follow(core.config);
        BindAddresses.unixSocket(core.config).ifPresent(ports.listener()::alsoOn);
        try {
            open(core);
        } catch (CompletionException e) {
            throw new StartException(requireNonNullElse(e.getCause(), e));
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while joining the cluster", e);
        }
        service.startTasks();
        form.startTasks();
        backups.start();
        health.startWatching();
        String multiplexer = core.setup.platform().sockets().multiplexer();
        if (multiplexer.equals("nio")) {
            log.info("Netty's native library is not available here, so the node uses Java's sockets, which are slower");
        }
        log.info("Ready to serve on port {} ({}, {})", ports.listener().port(), form.describe(), multiplexer);
    }

    private void open(CoreParts core) throws StartException, IOException, InterruptedException {
        Monitoring monitoring = ports.monitoring();
        if (monitoring != null) {
            monitoring.open(core.setup.addresses().all(), core.config.get(Config.METRICS_PORT));
        }
        form.start(ports.listener());
        if (health.isClosing()) {
            throw new StartException("stopped while it started");
        }
        core.storage.isReady();
        ports.listener().serve();
        form.markStarted();
        Console console = ports.console();
        if (console != null) {
            console.open(core.config.get(Config.CONSOLE_PORT));
        }
    }
}
