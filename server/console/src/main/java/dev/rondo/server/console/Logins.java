package dev.rondo.server.console;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Users;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Logs the connections of the console in. A password never leaves this machine:
 *
 * <ul>
 *   <li>The console's own node gets the password.
 *   <li>Another node gets the name of the user over a link, as from a gateway. So this node vouches for the user.
 *   <li>If the user needs no password here, this node has checked nothing. Then the console is an ordinary client of
 *       the other node, which decides by its own rules.
 * </ul>
 */
final class Logins {
    private static final byte[] AUTH = Ascii.bytes("AUTH");
    private static final byte[] RESET = Ascii.bytes("RESET");
    private static final byte[] RONDO = Ascii.bytes("RONDO");
    private static final byte[] LOCAL = Ascii.bytes("LOCAL");
    private static final byte[] LINK = Ascii.bytes("LINK");
    private static final byte[] EXCLUSIVE = Ascii.bytes("EXCLUSIVE");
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
     * How to open one connection and log it in.
     *
     * @param requests further requests must wait until these have succeeded, or they would run as "default"
     */
    record Handshake(ChannelOpener opener, List<byte[][]> requests) {}

    /** @param login null for the user of clients that don't log in */
    Handshake handshake(@Nullable Login login, NodeAddress node) {
        if (login == null) { // RESET ends a login by this node's certificate
            byte[][] reset = {RESET};
            return asClient(node, node.endpoint().tls() == null ? List.of() : List.<byte[][]>of(reset));
        }
        ChannelOpener transport = node.transport();
        if (transport == null || !isProven(login)) {
            byte[][] auth = {AUTH, login.user(), node.isOwn() ? login.password() : NO_PASSWORD};
            return asClient(node, List.<byte[][]>of(auth));
        }
        byte[][] link = {RONDO, LINK, EXCLUSIVE};
        byte[][] act = {RONDO, ACT, login.user(), RESP2};
        return new Handshake(transport, List.of(link, act));
    }

    private Handshake asClient(NodeAddress node, List<byte[][]> login) {
        List<byte[][]> requests = new ArrayList<>(login);
        requests.add(0, new byte[][] {RONDO, LOCAL});
        return new Handshake(node.endpoint(), requests);
    }
}
