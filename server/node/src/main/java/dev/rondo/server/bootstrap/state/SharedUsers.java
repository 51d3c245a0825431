package dev.rondo.server.bootstrap.state;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.AclFile;
import dev.rondo.server.acl.AclRules;
import dev.rondo.server.acl.RuleException;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.client.Clients;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Credential;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.state.StateChange;
import dev.rondo.server.state.StateEntry;
import dev.rondo.server.state.StateFile;
import dev.rondo.server.state.StateKind;
import dev.rondo.server.state.StateStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this node's users equal to those of the document. Callers hold the monitor of the store. */
final class SharedUsers {
    private static final Logger log = LoggerFactory.getLogger(SharedUsers.class);

    private final StateStore store;
    private final Users users;
    private final AclRules rules;
    private final Clients clients;
    private final Config config;

    SharedUsers(StateStore store, Node node, Config config) {
        this.store = store;
        this.users = node.access().users();
        this.rules = node.access().rules();
        this.clients = node.clients();
        this.config = config;
    }

    /** See {@code SharedState.checkUsers}. Existing users get twice the room, because a restriction can be longer. */
    void check(List<User> changed) {
        Map<String, Integer> sizes = new HashMap<>();
        changed.forEach(user -> sizes.put(user.name(), user.toString().length()));
        boolean allExist = changed.stream().allMatch(user -> users.find(user.name()) != null);
        if (!store.document().hasRoom(StateKind.USER, sizes, (allExist ? 2 : 1) * StateKind.USER.maxBytes())) {
            throw new CommandException(StateKind.USER.fullError());
        }
        if (changed.stream().anyMatch(user -> user.name().length() > StateKind.MAX_NAME_BYTES)) {
            throw new CommandException(StateKind.USER.longNameError());
        }
        try {
            for (User user : changed) {
                parse(user.toString());
            }
        } catch (RuleException e) {
            throw new CommandException("ERR Other nodes could not read these rules: " + e.getMessage());
        }
    }

    private User parse(String line) throws RuleException {
        return AclFile.users(line, StateFile.NAME, rules).get(0);
    }

    /** See {@code SharedState.changeUsers}. Returns the entries of the users that the change is about. */
    Map<String, StateEntry> change(List<String> names, Runnable change) {
        Map<String, User> before = byName(names);
        change.run();
        Map<String, User> after = byName(names);
        Set<String> concerned = new HashSet<>(names);
        boolean isReload = names.isEmpty();
        if (isReload) {
            concerned.addAll(store.document().entries(StateKind.USER).keySet());
            concerned.addAll(after.keySet());
        }
        long version = store.nextVersion(StateKind.USER);
        Map<String, StateEntry> entries = new HashMap<>();
        for (String name : concerned) {
            StateEntry last = store.document().get(StateKind.USER, name);
            // A node that is cut off may have a user that this one does not know.
            boolean isDeleted = !isReload && !after.containsKey(name) && name.length() <= StateKind.MAX_NAME_BYTES;
            if (isDeleted || !String.valueOf(before.get(name)).equals(String.valueOf(after.get(name)))) {
                entries.put(name, UserEntries.next(last, before.get(name), after.get(name), version, isReload));
            } else if (last != null) {
                entries.put(name, last); // the client may repeat a change that was not confirmed
            }
        }
        store.put(StateKind.USER, entries);
        return entries;
    }

    /** Those of the named users that exist; all users if there are no names. */
    private Map<String, User> byName(List<String> names) {
        Stream<User> found = names.isEmpty()
                ? users.all().stream()
                : names.stream()
                        .distinct()
                        .map(users::find)
                        .filter(Objects::nonNull)
                        .map(Account::user);
        return found.collect(Collectors.toMap(User::name, user -> user));
    }

    /** Whether a concurrent change has won against one of these entries. */
    boolean isAnyOverruled(Map<String, StateEntry> entries) {
        return entries.entrySet().stream().anyMatch(own -> {
            StateEntry now = store.document().get(StateKind.USER, own.getKey());
            return now == null ? !own.getValue().isDeletion() : now.overrules(own.getValue());
        });
    }

    /**
     * Applies changes that come from another node or from the disk.
     *
     * @param isLate whether clients may have logged in here after these changes were made
     */
    void follow(StateChange change, boolean isLate) {
        List<Account> expelled = new ArrayList<>();
        for (String name : change.names(StateKind.USER)) {
            StateEntry old = change.before().get(StateKind.USER, name);
            StateEntry entry = change.after().get(StateKind.USER, name);
            Account account = users.find(name);
            if (account != null
                    && (entry == null || entry.isDeletion() || old != null && !UserEntries.isSameUser(old, entry))) {
                users.remove(name);
                expelled.add(account);
            }
            if (entry != null && !entry.isDeletion()) {
                User user = read(name, entry);
                if (account != null
                        && (isLate || UserEntries.endsSessions(old, entry))
                        && !(UserEntries.keepsLogins(old, entry) && user.keepsPasswordsOf(account.user()))) {
                    expelled.add(account);
                }
                clients.enforce(users.put(user));
            }
            if (old != null && entry != null && old.version() > 0 && entry.overrules(old)) {
                log.warn("The user '{}' was changed on two nodes at once. One change is lost; check its rules", name);
            }
        }
        clients.disconnect(expelled, null);
        if (change.names(StateKind.USER).contains(User.DEFAULT_NAME)) {
            showPassword(config.get(Config.REQUIRE_PASS));
        }
    }

    /** Rules of a newer release can name commands that this one lacks. Such a user may do nothing here. */
    private User read(String name, StateEntry entry) {
        try {
            return parse(Ascii.string(entry.bytes()));
        } catch (RuleException e) {
            log.error("The user '{}' is disabled on this node: {}", name, e.getMessage());
            return Account.ofNobody(name).user();
        }
    }

    /** Only hashes travel. So requirepass shows the password that this node was given, as long as it is valid. */
    void showPassword(Credential password) {
        User user = users.defaultAccount().user();
        boolean isValid = !user.needsNoPassword() && user.admits(password.bytes());
        config.correct(Config.REQUIRE_PASS, isValid ? password : Credential.NONE);
    }
}
