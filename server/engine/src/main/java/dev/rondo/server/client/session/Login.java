package dev.rondo.server.client.session;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.User;
import java.util.function.Consumer;

/** The user of a client. Changed by the thread that runs the client's command. Any thread may read the account. */
public final class Login {
    private final Consumer<Boolean> whenAuthenticated;
    private volatile Account account;
    private boolean isAuthenticated;

    /** @param whenAuthenticated gets each new value of {@link #isAuthenticated} */
    public Login(Account account, boolean isAuthenticated, Consumer<Boolean> whenAuthenticated) {
        this.account = account;
        this.isAuthenticated = isAuthenticated;
        this.whenAuthenticated = whenAuthenticated;
    }

    /** The account that the client is logged in to. */
    public Account account() {
        return account;
    }

    public void account(Account newAccount) {
        account = newAccount;
    }

    /** The client's user with its current permissions. They can change before the next request. */
    public User user() {
        return account.user();
    }

    public boolean isAuthenticated() {
        return isAuthenticated;
    }

    public void authenticated(boolean yes) {
        isAuthenticated = yes;
        whenAuthenticated.accept(yes);
    }
}
