package dev.rondo.server.acl;

/**
 * The account that clients are logged in to: a name, and its current {@link User}. A client keeps its account while it
 * is logged in, so new rules apply from its next request on. Thread-safe.
 */
public final class Account {
    private static final Account NODE = new Account(User.initialDefault());

    private volatile User user;
    private volatile boolean deleted;

    Account(User user) {
        this.user = user;
    }

    /** An account without any permission, which belongs to no list of users. */
    public static Account ofNobody(String name) {
        return new Account(new User(new UserRules(name, false)));
    }

    /** An account with all permissions, for the requests of a node itself. It belongs to no list of users. */
    public static Account ofNode() {
        return NODE;
    }

    /** Whether this is the account {@linkplain #ofNode of a node}. No client can log in to it. */
    public boolean isOfNode() {
        return this == NODE;
    }

    public User user() {
        return user;
    }

    public String name() {
        return user.name();
    }

    /** Whether the user was deleted. Then no client may stay logged in, and the user has no permissions. */
    public boolean isDeleted() {
        return deleted;
    }

    void user(User newUser) {
        user = newUser;
    }

    void delete() {
        user = new User(new UserRules(user.name(), false));
        deleted = true;
    }
}
