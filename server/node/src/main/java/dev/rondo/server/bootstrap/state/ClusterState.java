package dev.rondo.server.bootstrap.state;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.User;
import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Credential;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.dispatch.SharedState;
import dev.rondo.server.engine.ConfiguredUsers;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.scripting.FunctionLibrary;
import dev.rondo.server.scripting.LibraryAnnouncement;
import dev.rondo.server.scripting.ScriptException;
import dev.rondo.server.state.Requirement;
import dev.rondo.server.state.StateChange;
import dev.rondo.server.state.StateDocument;
import dev.rondo.server.state.StateEntry;
import dev.rondo.server.state.StateFile;
import dev.rondo.server.state.StateKind;
import dev.rondo.server.state.StateStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's state on this node. A start calls {@link #open}, {@link #joined} and {@link #catchUp} in this order,
 * and serves clients only after that. Thread-safe.
 */
public final class ClusterState implements SharedState, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterState.class);

    /** The longest wait for a change that never fails. A client that misses a script gets NOSCRIPT and sends it. */
    private static final long BRIEF_WAIT_MS = 1000;

    private final NodeRuntime runtime;
    private final ClusterService cluster;
    private final Config config;
    private final Scripts scripts;
    private final StateStore store;
    private final StateFile stored;
    private final SharedSettings settings;
    private final SharedCode code;
    private final StateThread thread;
    private final LongAdder unconfirmed = new LongAdder();
    private final RateLimitedWarning warning;

    // Set by open; guarded by the store.
    private ConfiguredUsers configuredUsers;
    private SharedUsers users;
    private ConfigEdits edits;

    /**
     * Reads the state from the data folder.
     *
     * @param aof gets every change of a function library
     */
    @SuppressWarnings("NullAway.Init") // users need the table of commands, and the commands need this object
    public ClusterState(
            ClusterService cluster, Config config, Path folder, Scripts scripts, Consumer<LibraryAnnouncement> aof)
            throws StartException {
        this.runtime = cluster.runtime();
        this.store = new StateStore(runtime::wallMs);
        this.warning = new RateLimitedWarning(runtime, log, "changes of the cluster's state not confirmed");
        try {
            this.stored = StateFile.read(folder);
        } catch (IOException e) {
            throw new StartException(e);
        }
        this.cluster = cluster;
        this.config = config;
        this.scripts = scripts;
        this.settings = new SharedSettings(store, config, cluster::change);
        this.code = new SharedCode(store, scripts, aof);
        this.thread = new StateThread(cluster, folder, stored, store, this::merge, () -> edits.known());
    }

    // ---- the start ----

    /** Replaces the users and directives of the configuration with the stored ones. */
    public void open(Node node, ConfiguredUsers configured) throws StartException {
        synchronized (store) {
            configuredUsers = configured;
            users = new SharedUsers(store, node, config);
            List<User> usersAtStart = node.access().users().all();
            edits = new ConfigEdits(store, config, node.access().users(), users, settings, stored.configured());
            node.access().users().replaceAll(List.of());
            try {
                users.check(usersAtStart);
            } catch (CommandException e) {
                throw new StartException("the configured users can't be shared: " + e.getMessage(), e);
            }
        }
        merge(stored.document(), false);
        synchronized (store) {
            edits.applyStoredSettings();
        }
        cluster.whenSettingsChange(table -> {
            synchronized (store) {
                settings.follow(table);
            }
        });
    }

    /** Begins the exchange with the other members. */
    public void joined() throws IOException {
        code.adoptLoadedLibraries();
        thread.start();
    }

    /** Adds the libraries that this node has loaded since {@link #joined}. Returns when they are on disk. */
    public void keepLoadedLibraries() throws IOException {
        code.adoptLoadedLibraries();
        String failure = runtime.join(thread.confirm(new Requirement.OneDisk()));
        if (!failure.isEmpty()) {
            throw new IOException("the function libraries can't be kept: " + failure);
        }
    }

    /** Waits for the state of the other members. Then adds what this node's configuration changes. */
    public void catchUp() throws StartException, IOException, InterruptedException {
        thread.catchUp();
        synchronized (store) {
            edits.apply();
        }
        runtime.join(briefConfirmation());
        if (store.document().sizeBytes(StateKind.LIBRARY) > 0) {
            scripts.libraryChanges().awaitApplied();
        }
    }

    private void merge(StateDocument other, boolean isLate) {
        StateChange change;
        synchronized (store) {
            change = store.update(document -> document.merge(other));
            users.follow(change, isLate);
            settings.follow(change);
        }
        code.follow(change);
    }

    // ---- changes by clients ----

    @Override
    public void checkUsers(List<User> changed) {
        synchronized (store) {
            users.check(changed);
        }
    }

    @Override
    public void changeUsers(Client client, List<String> names, Runnable change) {
        Map<String, StateEntry> entries;
        synchronized (store) {
            entries = users.change(names, change);
        }
        Requirement requirement = new Requirement.Revocations(document -> entries.entrySet().stream()
                .allMatch(each ->
                        UserEntries.hasRevocations(document.get(StateKind.USER, each.getKey()), each.getValue())));
        client.request()
                .awaitConfirmation(thread.confirm(requirement)
                        .thenApply(reason -> users.isAnyOverruled(entries)
                                ? unconfirmedError(
                                        "a change on another node has replaced it",
                                        "Check ACL GETUSER and repeat the command.")
                                : errorFor(reason)));
    }

    @Override
    public void checkSettings(Map<String, byte[]> values) {
        Map<String, Integer> sizes = new HashMap<>();
        values.forEach((name, value) -> {
            if (requireNonNull(Config.find(name)).isOfCluster()) {
                sizes.put(name, value.length);
            }
        });
        checkRoom(StateKind.SETTING, sizes);
    }

    @Override
    public void settingsChanged(Client client, Collection<String> names) {
        synchronized (store) {
            if (!settings.publish(names)) {
                return;
            }
        }
        holdReply(client, thread.confirm(new Requirement.OneDisk()));
    }

    @Override
    public void checkLibraries(List<byte[]> codes) throws ScriptException {
        Map<String, Integer> sizes = new HashMap<>();
        for (byte[] each : codes) {
            String name = FunctionLibrary.nameOf(each);
            if (name.length() > StateKind.MAX_NAME_BYTES) {
                throw new CommandException(StateKind.LIBRARY.longNameError());
            }
            sizes.put(name, each.length);
        }
        checkRoom(StateKind.LIBRARY, sizes);
    }

    @Override
    public void librariesChanged(Client client) {
        client.request().awaitConfirmation(publishLibraries());
    }

    @Override
    public CompletableFuture<String> publishLibraries() {
        code.publishLibraries();
        return thread.confirm(
                        cluster.authority().commitsByQuorum() ? new Requirement.Quorum() : new Requirement.OneDisk())
                .thenApply(this::errorFor);
    }

    @Override
    public void checkScript(byte[] body) {
        if (body.length > StateKind.SCRIPT.maxBytes() - StateEntry.OVERHEAD_BYTES) {
            throw new CommandException(StateKind.SCRIPT.fullError());
        }
    }

    @Override
    public void scriptLoaded(Client client, String sha1, byte[] body) {
        StateEntry known = store.document().get(StateKind.SCRIPT, sha1);
        if (known == null) {
            ByteString text = ByteString.copyFrom(body);
            code.follow(store.update(document -> document.with(
                    StateKind.SCRIPT, Map.of(sha1, StateEntry.of(store.nextVersion(StateKind.SCRIPT), text)))));
        }
        // A script that another client has just loaded, on any node, may still be on its way.
        if (known == null || runtime.wallMs() - known.version() < BRIEF_WAIT_MS) {
            client.request().awaitConfirmation(briefConfirmation());
        }
    }

    @Override
    public void scriptsFlushed(Client client) {
        code.publishFlush();
        holdReply(client, thread.confirm(new Requirement.OneDisk()));
    }

    @Override
    public void aclFileHas(Client client, List<User> all) {
        noteFiles(client, () -> edits.filesHaveUsers(all));
    }

    @Override
    public void passwordFileHas(Client client, Credential password) {
        noteFiles(client, () -> edits.filesHavePassword(password));
    }

    @Override
    public void configRewritten(Client client) {
        noteFiles(client, () -> {
            edits.filesHaveSettings();
            if (config.get(Config.ACL_FILE).isEmpty()) {
                edits.filesHaveUsers(configuredUsers.rewritten());
            }
        });
    }

    private void noteFiles(Client client, Runnable note) {
        synchronized (store) {
            note.run();
        }
        client.request().awaitConfirmation(briefConfirmation());
    }

    private void checkRoom(StateKind kind, Map<String, Integer> sizes) {
        if (!store.document().hasRoom(kind, sizes, kind.maxBytes())) {
            throw new CommandException(kind.fullError());
        }
    }

    private CompletableFuture<String> briefConfirmation() {
        return runtime.completeOnTimeout(
                        thread.confirm(new Requirement.OneDisk()), "", TimeUnit.MILLISECONDS.toNanos(BRIEF_WAIT_MS))
                .thenApply(reason -> "");
    }

    private void holdReply(Client client, CompletableFuture<String> outcome) {
        client.request().awaitConfirmation(outcome.thenApply(this::errorFor));
    }

    /** Empty for a confirmed change, which has no reason. */
    private String errorFor(String reason) {
        return reason.isEmpty() ? "" : unconfirmedError(reason, "It stays in effect and keeps spreading.");
    }

    private String unconfirmedError(String reason, String consequence) {
        unconfirmed.increment();
        warning.happened(reason);
        return "UNCONFIRMED The change was applied, but " + reason + ". " + consequence;
    }

    /** Adds the metrics. Never blocks. */
    public void addTo(Metrics metrics) {
        metrics.gauge(
                        "rondo_state_nodes_behind",
                        "Members that may lack the newest users, settings, functions or scripts on disk",
                        thread.behind())
                .counter("rondo_state_unconfirmed_changes", "Changes answered with UNCONFIRMED", unconfirmed.sum())
                .counter("rondo_state_save_errors", "Failed writes of the file cluster-state", thread.saveErrors());
    }

    @Override
    public void close() {
        thread.close();
    }

    @Override
    public boolean hasOtherNodes() {
        return true;
    }
}
