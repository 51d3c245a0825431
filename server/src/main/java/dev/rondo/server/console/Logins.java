package dev.rondo.server.console;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.security.Account;
import dev.rondo.server.security.Users;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Logs the connections of the console in. A password never leaves this machine:
 *
 * <ul>
 *   <li>The console's own node gets the password.
 *   <li>Another node gets a one-time pass and the name of the user, as from a gateway. With the pass, this node vouches
 *       for the user.
 *   <li>If the user needs no password here, this node has checked nothing. Then the other node gets no pass, and
 *       decides by its own rules.
 * </ul>
 */
final class Logins {
    private static final byte[] AUTH = Ascii.bytes("AUTH");
    private static final byte[] RONDO = Ascii.bytes("RONDO");
    private static final byte[] PASS = Ascii.bytes("PASS");
    private static final byte[] OWN = Ascii.bytes("OWN");
    private static final byte[] ACT = Ascii.bytes("ACT");
    private static final byte[] RESP2 = Ascii.bytes("2");
    private static final byte[] NO_PASSWORD = {};

    private final Users users;
    private final Nodes nodes;

    Logins(Users users, Nodes nodes) {
        this.users = users;
        this.nodes = nodes;
    }

    /** Whether this node still accepts the login. */
    boolean isValid(Login login) {
        Account account = users.find(Ascii.string(login.user()));
        return account != null && account.user().admits(login.password());
    }

    /**
     * Whether somebody may use the console at all. If nodes demand certificates, the console presents the one of its
     * node. It does so only for those who know a password. Otherwise every user of this machine would get in.
     *
     * @param login null for somebody who has not logged in
     */
    boolean admits(@Nullable Login login) {
        return !nodes.demandCertificates() || login != null && isProven(login);
    }

    private boolean isProven(Login login) {
        Account account = users.find(Ascii.string(login.user()));
        return account != null && !account.user().needsNoPassword() && isValid(login);
    }

    /**
     * The first requests of a connection that has just been opened. Further requests must wait until all of these have
     * succeeded, because they would run as "default" otherwise.
     *
     * @param login null for the user of clients that don't log in
     */
    List<byte[][]> requests(@Nullable Login login, NodeAddress node) {
        if (login == null) {
            return List.of();
        }
        if (node.isOwn() || !isProven(login)) {
            byte[][] auth = {AUTH, login.user(), node.isOwn() ? login.password() : NO_PASSWORD};
            return List.<byte[][]>of(auth);
        }
        byte[][] pass = {RONDO, PASS, nodes.passFor(node), OWN};
        byte[][] act = {RONDO, ACT, login.user(), RESP2};
        return List.of(pass, act);
    }
}
