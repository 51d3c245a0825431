package dev.rondo.server.bootstrap.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Passwords;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Credential;
import dev.rondo.server.config.Directive;
import dev.rondo.server.state.StateEntry;
import dev.rondo.server.state.StateKind;
import dev.rondo.server.state.StateStore;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what this node's configuration means for the cluster. Callers hold the monitor of the store.
 *
 * <ul>
 *   <li>At the first start, it supplies only what the cluster lacks.
 *   <li>Later, an edit since the last start is a change for the whole cluster. Unchanged lines change nothing.
 *   <li>An edit counts once, although many nodes restart with it. So it never undoes a change that was made in between.
 * </ul>
 */
final class ConfigEdits {
    private static final Logger log = LoggerFactory.getLogger(ConfigEdits.class);

    /** Begins the item of a user. The item of a directive is its name. */
    private static final String USER = "user ";

    /** Before an item, the key of the version of its last edit on this node. */
    private static final String EDITED = "edited ";

    /** The key of the version at the end of the first start. Even an empty configuration leaves it. */
    private static final String STARTED = "";

    private final StateStore store;
    private final Config config;
    private final Users users;
    private final SharedUsers sharedUsers;
    private final SharedSettings settings;

    // The configuration of this start.
    private final Map<String, User> configuredUsers = new HashMap<>();
    private final Map<String, String> configuredSettings = new HashMap<>();
    private final Credential password;

    /** The digest of each item, as the configuration had it last, and the versions above. */
    private Map<String, String> known;

    /** Takes the users and directives that the node has now for those of its configuration. */
    ConfigEdits(
            StateStore store,
            Config config,
            Users users,
            SharedUsers sharedUsers,
            SharedSettings settings,
            Map<String, String> known) {
        this.store = store;
        this.config = config;
        this.users = users;
        this.sharedUsers = sharedUsers;
        this.settings = settings;
        this.known = known;
        this.password = config.get(Config.REQUIRE_PASS);
        users.all().stream()
                .filter(user -> !isOpenDefault(user))
                .forEach(user -> configuredUsers.put(user.name(), user));
        settings.directives().stream()
                .filter(config::isGiven)
                .forEach(each -> configuredSettings.put(each.name(), config.text(each)));
    }

    Map<String, String> known() {
        return known;
    }

    private static boolean isOpenDefault(User user) {
        return user.isDefault()
                && user.toString().equals(User.defaultWith(new byte[0]).toString());
    }

    private static @Nullable String digest(@Nullable Object value) {
        return value == null ? null : Passwords.hash(value.toString().getBytes(UTF_8));
    }

    /** Whether an item differs from the last start, and no other node has brought the same edit. */
    private boolean isNewEdit(String item, @Nullable Object value) {
        String digest = digest(value);
        return isEdited(item, digest) && !isRepeated(item, digest);
    }

    private boolean isEdited(String item, @Nullable String digest) {
        return !known.isEmpty() && !Objects.equals(digest, known.get(item));
    }

    /** Whether this is the cluster's last edit, or one that it has had after this node's last one. */
    private boolean isRepeated(String item, @Nullable String digest) {
        EditHistory history = history(item);
        long ownVersion = Long.parseLong(known.getOrDefault(EDITED + item, requireNonNull(known.get(STARTED))));
        return history.endsWith(digest) || history.versionOf(digest) > ownVersion;
    }

    private EditHistory history(String item) {
        return EditHistory.of(store.document().get(StateKind.EDIT, item));
    }

    /** Applies the stored settings, so that the node loads its data and founds a cluster with them. */
    void applyStoredSettings() {
        settings.apply(settings.directives().stream()
                .filter(each -> each != Config.COMMIT_MODE) // the cluster may refuse a node for an outdated one
                .map(Directive::name)
                .filter(name -> !isNewEdit(name, configuredSettings.get(name)))
                .toList());
    }

    /** Applies the rules above. The node must have caught up. */
    void apply() {
        Map<String, @Nullable String> items = new HashMap<>();
        applySettings(items);
        if (known.isEmpty()) {
            addMissingUsers();
        }
        applyUsers(items);
        sharedUsers.showPassword(password);
        remember(items, item -> !isRepeated(item, items.get(item)));
        warnOfDifferences();
        warnOfMissingLines();
    }

    private void applySettings(Map<String, @Nullable String> items) {
        for (Directive<?> directive : settings.directives()) {
            String name = directive.name();
            String text = configuredSettings.get(name);
            items.put(name, digest(text));
            if (isNewEdit(name, text)) {
                log.info("{} was edited in the configuration, and changes in the whole cluster", name);
                store.put(
                        StateKind.SETTING, Map.of(name, StateEntry.ofText(store.nextVersion(StateKind.SETTING), text)));
            }
        }
        settings.start();
    }

    private void addMissingUsers() {
        Map<String, StateEntry> missing = new HashMap<>();
        configuredUsers.forEach((name, user) -> missing.put(name, UserEntries.initial(user, store.initialVersion())));
        missing.keySet().removeAll(store.document().entries(StateKind.USER).keySet());
        sharedUsers.follow(store.put(StateKind.USER, missing), false);
        User wanted = configuredUsers.get(User.DEFAULT_NAME);
        if (wanted != null && wanted.needsLogin() && !users.isLoginNeeded()) { // such a node must never begin open
            sharedUsers.change(List.of(User.DEFAULT_NAME), () -> editUser(User.DEFAULT_NAME));
        }
    }

    private void applyUsers(Map<String, @Nullable String> items) {
        if (config.file() != null || !config.get(Config.ACL_FILE).isEmpty()) { // a start without files deletes nobody
            forgetUsers(items);
        }
        configuredUsers.forEach((name, user) -> items.put(USER + name, digest(user)));
        List<String> edited = items.keySet().stream()
                .filter(item -> item.startsWith(USER))
                .map(item -> item.substring(USER.length()))
                .filter(name -> isNewEdit(USER + name, configuredUsers.get(name)))
                .toList();
        if (!edited.isEmpty()) {
            log.info("These users were edited in the configuration, and change in the whole cluster: {}", edited);
            sharedUsers.change(edited, () -> edited.forEach(this::editUser));
        }
    }

    /** Marks all users as absent from the configuration, except "default": a forgotten password opens no cluster. */
    private void forgetUsers(Map<String, @Nullable String> items) {
        known.keySet().stream()
                .filter(item -> item.startsWith(USER) && !item.equals(USER + User.DEFAULT_NAME))
                .forEach(item -> items.put(item, null));
    }

    private void editUser(String name) {
        User user = configuredUsers.get(name);
        if (user == null) {
            users.remove(name);
        } else if (user.isDefault() && !config.hasRulesForDefault()) {
            users.defaultPassword(password.bytes()); // its permissions stay
        } else if (users.find(name) != null || !known.containsKey(USER + name)) { // only a new line creates a user
            users.put(user);
        }
    }

    private void warnOfDifferences() {
        configuredSettings.forEach((name, text) -> {
            String actual = config.text(requireNonNull(Config.find(name)));
            if (!actual.equals(text)) {
                log.warn(
                        "{} is {} in this cluster and counts here too, though this node is configured with {};"
                                + " CONFIG SET {} on any node changes it for all",
                        name,
                        actual,
                        text,
                        name);
            }
        });
        configuredUsers.forEach((name, user) -> {
            Account actual = users.find(name);
            if (actual == null || !actual.user().toString().equals(user.toString())) {
                log.warn(
                        "The user '{}' of this node's configuration does not apply: the cluster has {}",
                        name,
                        actual == null ? "deleted it" : "other passwords or rules");
            }
        });
    }

    /** This node can't tell a line that was added and removed between two of its starts from one that it never got. */
    private void warnOfMissingLines() {
        List<String> names = users.all().stream()
                .filter(user -> !user.isDefault())
                .map(User::name)
                .filter(name -> !configuredUsers.containsKey(name)
                        && history(USER + name).endsWithLine())
                .toList();
        if (!names.isEmpty()) {
            log.warn(
                    "These users come from another node's configuration, and stay although this one lacks them: {}."
                            + " ACL DELUSER or ACL LOAD deletes them",
                    names);
        }
    }

    // ---- files that the node reads or writes while it runs ----

    void filesHaveUsers(List<User> all) {
        Map<String, @Nullable String> items = new HashMap<>();
        forgetUsers(items);
        all.forEach(user -> items.put(USER + user.name(), digest(user)));
        remember(items);
    }

    void filesHavePassword(Credential newPassword) {
        remember(Collections.singletonMap(USER + User.DEFAULT_NAME, digest(User.defaultWith(newPassword.bytes()))));
    }

    /** CONFIG REWRITE writes a default value only into an existing line. */
    void filesHaveSettings() {
        Map<String, @Nullable String> items = new HashMap<>();
        for (Directive<?> each : settings.directives()) {
            if (known.containsKey(each.name()) || !settings.isDefault(each)) {
                items.put(each.name(), digest(config.text(each)));
            }
        }
        remember(items);
    }

    /** A command has made the files and the cluster agree. So its edits are new, even if they have old values. */
    private void remember(Map<String, @Nullable String> items) {
        remember(items, item -> true);
    }

    /** Notes the digests of items, and tells the cluster of the new edits. Null stands for an absent item. */
    private void remember(Map<String, @Nullable String> items, Predicate<String> isNew) {
        Map<String, String> next = new HashMap<>(known);
        next.keySet()
                .removeIf(key -> key.startsWith(EDITED)
                        && history(key.substring(EDITED.length())).edits().isEmpty());
        Map<String, StateEntry> edits = new HashMap<>();
        long version = store.nextVersion(StateKind.EDIT);
        items.forEach((item, digest) -> {
            if (isEdited(item, digest)) {
                EditHistory history = history(item);
                if (isNew.test(item)) {
                    edits.put(item, history.with(version, digest));
                }
                next.put(EDITED + item, Long.toString(edits.containsKey(item) ? version : history.versionOf(digest)));
            }
            next.compute(item, (same, old) -> digest);
        });
        next.putIfAbsent(STARTED, Long.toString(store.document().lastVersion(StateKind.EDIT)));
        known = next;
        store.put(StateKind.EDIT, edits);
    }
}
