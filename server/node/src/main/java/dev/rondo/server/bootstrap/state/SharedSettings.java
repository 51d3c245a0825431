package dev.rondo.server.bootstrap.state;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Directive;
import dev.rondo.server.config.Form;
import dev.rondo.server.state.StateChange;
import dev.rondo.server.state.StateEntry;
import dev.rondo.server.state.StateKind;
import dev.rondo.server.state.StateStore;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's directives equal to those of the document. The slot table has copies of some, with the same
 * versions, because the coordinator reads them there. Callers hold the monitor of the store.
 */
final class SharedSettings {
    private static final Logger log = LoggerFactory.getLogger(SharedSettings.class);
    private static final Config DEFAULTS = new Config();

    /** The lowest version of a change in {@link ClusterSettings}. */
    private static final long FIRST_CHANGE = 2;

    private final StateStore store;
    private final Config config;
    private final BiConsumer<String, ClusterSettings.Value> toTable;
    private final Map<String, Directive<?>> shared = new HashMap<>();
    private boolean hasStarted;

    SharedSettings(StateStore store, Config config, BiConsumer<String, ClusterSettings.Value> toTable) {
        this.store = store;
        this.config = config;
        this.toTable = toTable;
        Config.directives().stream().filter(Directive::isOfCluster).forEach(each -> shared.put(each.name(), each));
        if (config.form() == Form.REPLICATED) {
            shared.put(Config.MAX_MEMORY.name(), Config.MAX_MEMORY); // a failover must not change the limit
        }
        if (ConfiguredCommits.usesRaft(config)) {
            shared.remove(Config.COMMIT_MODE.name()); // it can't change, and must not follow the folder to another mode
        }
    }

    Collection<Directive<?>> directives() {
        return shared.values();
    }

    boolean isDefault(Directive<?> directive) {
        return config.text(directive).equals(DEFAULTS.text(directive));
    }

    /** Makes this node's values of some directives those of the cluster. Returns false if all belong to the node. */
    boolean publish(Collection<String> names) {
        long version = store.nextVersion(StateKind.SETTING);
        Map<String, StateEntry> entries = new HashMap<>();
        for (String name : names) {
            Directive<?> directive = requireNonNull(Config.find(name));
            if (shared.containsKey(directive.name())) {
                entries.put(directive.name(), StateEntry.ofText(version, config.text(directive)));
            }
        }
        store.put(StateKind.SETTING, entries);
        updateTable();
        return !entries.isEmpty();
    }

    /** Applies changes from other nodes. A starting node waits with this until it has caught up. */
    void follow(StateChange change) {
        if (hasStarted) {
            apply(change.names(StateKind.SETTING));
            updateTable();
        }
    }

    /** Takes the settings of a slot table. */
    void follow(ClusterSettings table) {
        Map<String, StateEntry> changes = new HashMap<>();
        table.values().forEach((name, value) -> {
            StateEntry own = store.document().get(StateKind.SETTING, name);
            long ownVersion = own == null ? 0 : own.version();
            boolean winsTie = value.version() == ownVersion && !value.text().equals(text(name));
            if (shared.containsKey(name)
                    && value.version() >= FIRST_CHANGE
                    && (value.version() > ownVersion || winsTie)) {
                changes.put(name, StateEntry.ofText(Math.max(value.version(), ownVersion + 1), value.text()));
            }
        });
        if (!changes.isEmpty()) { // after a partition, first values must wait for the other side's document
            follow(store.put(StateKind.SETTING, changes));
        }
        if (!hasStarted) {
            set(table.texts());
        }
    }

    /** Gives the document the values that it lacks, and follows it from now on. */
    void start() {
        Map<String, StateEntry> initial = new HashMap<>();
        long version = store.initialVersion();
        shared.forEach((name, directive) ->
                initial.put(name, StateEntry.ofText(version, isDefault(directive) ? null : config.text(directive))));
        initial.keySet().removeAll(store.document().entries(StateKind.SETTING).keySet());
        store.put(StateKind.SETTING, initial);
        apply(shared.keySet());
        hasStarted = true;
        updateTable();
    }

    /** Sets some directives to the document's values. */
    void apply(Collection<String> names) {
        Map<String, String> texts = new HashMap<>();
        names.forEach(name -> texts.computeIfAbsent(name, this::text));
        set(texts);
    }

    /** The document's value; null if it has none, or if this release does not share the directive. */
    private @Nullable String text(String name) {
        Directive<?> directive = shared.get(name);
        StateEntry entry = store.document().get(StateKind.SETTING, name);
        if (directive == null || entry == null) {
            return null;
        }
        return entry.isDeletion() ? DEFAULTS.text(directive) : entry.text();
    }

    private void set(Map<String, String> texts) {
        Map<String, String> changed = new TreeMap<>();
        texts.forEach((name, text) -> {
            Directive<?> directive = shared.get(name);
            if (directive != null && !config.text(directive).equals(text)) {
                changed.put(name, text);
            }
        });
        if (changed.isEmpty()) {
            return;
        }
        log.info("The cluster's settings apply: {}", changed);
        try {
            config.follow(changed);
        } catch (ConfigException e) {
            log.error("The cluster's settings do not go together; change one of them: {}", e.getMessage());
            if (changed.size() > 1) { // one invalid value must not keep the others out
                changed.forEach((name, text) -> set(Map.of(name, text)));
            }
        }
    }

    private void updateTable() {
        shared.forEach((name, directive) -> {
            StateEntry entry = store.document().get(StateKind.SETTING, name);
            if (directive.isInTable() && entry != null) {
                toTable.accept(
                        name,
                        new ClusterSettings.Value(Math.max(FIRST_CHANGE, entry.version()), requireNonNull(text(name))));
            }
        });
    }
}
