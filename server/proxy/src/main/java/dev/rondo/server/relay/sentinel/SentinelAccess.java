package dev.rondo.server.relay.sentinel;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.acl.AccessLog;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Denial;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.dispatch.AccessControl;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.resp.Ascii;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may do what at the sentinel port. Thread-safe.
 *
 * <ul>
 *   <li>Without {@code sentinel-password}, anybody may ask. Libraries don't send the server's password to sentinels.
 *   <li>With it, a client needs that password, or the password of a user of the server.
 *   <li>A failover needs that password, or a user who may run FAILOVER.
 * </ul>
 */
final class SentinelAccess {
    static final String NO_AUTH = "NOAUTH Authentication required.";

    private final Node node;
    private final Users users;
    private final @Nullable User ofPassword; // null without sentinel-password

    SentinelAccess(Node node, byte[] password) {
        this.node = node;
        this.users = node.access().users();
        this.ofPassword = password.length == 0 ? null : User.defaultWith(password);
    }

    /** Whether neither this port nor the server asks for a password. */
    boolean isOpen() {
        return ofPassword == null && !users.isLoginNeeded();
    }

    boolean mayAsk(SentinelClient client) {
        return ofPassword == null || client.isLoggedIn();
    }

    /** @throws CommandException WRONGPASS; the state of the client is unchanged */
    void logIn(SentinelClient client, String name, byte[] password) {
        boolean knowsPassword = ofPassword != null && name.equals(User.DEFAULT_NAME) && ofPassword.admits(password);
        Account account = knowsPassword ? null : users.find(name);
        if (!knowsPassword && (account == null || !admits(account.user(), password))) {
            String origin = "addr=" + client.connection.remoteAddress() + " laddr=" + client.connection.localAddress();
            node.access()
                    .log()
                    .add(
                            Denial.Reason.AUTH,
                            AccessLog.Context.TOPLEVEL,
                            Ascii.bytes("AUTH"),
                            name,
                            origin,
                            node.clock().nowMs());
            throw new CommandException(AccessControl.WRONG_PASS);
        }
        if (account == null) {
            client.logIn();
        } else {
            client.logIn(account, password);
        }
        client.connection.authenticated(true);
    }

    /** A user without a password admits any, which would make that of the port useless. */
    private boolean admits(User user, byte[] password) {
        return user.admits(password) && (ofPassword == null || !user.needsNoPassword());
    }

    /** @throws CommandException if the client may not start a failover */
    void checkFailover(SentinelClient client) {
        if (client.knowsPassword()) {
            return;
        }
        User own = client.user();
        if (own == null && !isOpen()) {
            throw new CommandException(NO_AUTH);
        }
        User user = own == null ? users.defaultAccount().user() : own;
        CommandSpec failover = requireNonNull(node.commands().find("failover"));
        if (!node.access().mayRun(user, 0, failover, new byte[][] {Ascii.bytes("failover")})) {
            throw new CommandException(
                    "NOPERM User " + user.name() + " has no permissions to run the 'failover' command");
        }
    }
}
