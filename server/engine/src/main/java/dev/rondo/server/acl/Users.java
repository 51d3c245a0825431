package dev.rondo.server.acl;

import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The users of a node, by name. "default" always exists; clients that have not logged in are this user. Thread-safe. A
 * change replaces a user as a whole, so that no request sees a half changed one.
 */
public final class Users {
    private final NavigableMap<String, Account> byName = new ConcurrentSkipListMap<>();
    private final Account defaultAccount = new Account(User.initialDefault());

    public Users() {
        byName.put(User.DEFAULT_NAME, defaultAccount);
    }

    /** Finds an account by name. Returns null if there is none. */
    public @Nullable Account find(String name) {
        return byName.get(name);
    }

    /** The account of all clients that have not logged in to another. */
    public Account defaultAccount() {
        return defaultAccount;
    }

    /** All users, sorted by the bytes of their names. */
    public List<User> all() {
        return byName.values().stream().map(Account::user).toList();
    }

    /** Whether new clients must log in before anything else. */
    public boolean isLoginNeeded() {
        return defaultAccount.user().needsLogin();
    }

    /** Sets the only password of "default" (requirepass). If it is empty, every client is let in. */
    public synchronized void defaultPassword(byte[] password) {
        UserRules rules = defaultAccount.user().rules();
        rules.password(password);
        defaultAccount.user(new User(rules));
    }

    /** A user has lost permissions for channels. Its clients may keep only subscriptions to {@code channels}. */
    public record Revocation(Account account, Set<GlobPattern> channels) {
        /** Whether a client may keep its subscription to this channel or pattern. */
        public boolean allows(byte[] name, boolean isPattern) {
            return Selector.allowsChannel(channels, name, isPattern);
        }
    }

    /**
     * Applies rules to a user. Creates the user if it does not exist.
     *
     * @return the channels that are left if permissions were taken away, otherwise null
     * @throws RuleException if a rule is invalid; then nothing has changed
     */
    public synchronized @Nullable Revocation set(String name, List<byte[]> changes, AclRules rules)
            throws RuleException {
        return put(preview(name, changes, rules));
    }

    /** The user that {@link #set} would leave. Changes nothing. */
    public User preview(String name, List<byte[]> changes, AclRules rules) throws RuleException {
        Account present = byName.get(name);
        return rules.changed(present == null ? rules.newUser(name) : present.user(), changes);
    }

    /** Adds or replaces a user. Returns the same as {@link #set}. */
    public synchronized @Nullable Revocation put(User after) {
        Account present = byName.get(after.name());
        if (present == null) {
            byName.put(after.name(), new Account(after));
            return null;
        }
        return replace(present, after);
    }

    private static @Nullable Revocation replace(Account account, User after) {
        Set<GlobPattern> left = after.channelsLeftAfter(account.user());
        account.user(after);
        return left == null ? null : new Revocation(account, left);
    }

    /** Removes a user. The caller must disconnect its clients. Returns null if there is no such user. */
    public synchronized @Nullable Account remove(String name) {
        Account removed = byName.remove(name);
        if (removed != null) {
            removed.delete();
        }
        return removed;
    }

    /** Work for the caller of {@link #replaceAll}: disconnect clients of removed accounts, and apply the revocation. */
    public record Replacement(
            Collection<Account> removed, @Nullable Revocation ofDefault) {}

    /**
     * Replaces all users. Only "default" keeps its account, and returns to its initial state if it is not a new user.
     */
    public synchronized Replacement replaceAll(Collection<User> users) {
        List<Account> removed = new ArrayList<>(byName.values());
        removed.remove(defaultAccount);
        removed.forEach(account -> {
            byName.remove(account.name());
            account.delete();
        });
        User newDefault = User.initialDefault();
        for (User user : users) {
            if (user.name().equals(User.DEFAULT_NAME)) {
                newDefault = user;
            } else {
                byName.put(user.name(), new Account(user));
            }
        }
        return new Replacement(removed, replace(defaultAccount, newDefault));
    }

    /** Whether a user may have this name. It must be one word in a file of users. */
    public static boolean isName(byte[] name) {
        return !SelectorRules.hasBlanks(Ascii.string(name));
    }
}
