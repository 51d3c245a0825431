package dev.rondo.server.dispatch;

import dev.rondo.server.acl.AccessLog;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.AclRules;
import dev.rondo.server.acl.CommandCatalog;
import dev.rondo.server.acl.CommandMetadata;
import dev.rondo.server.acl.Denial;
import dev.rondo.server.acl.KeyAccesses;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.ClientLine;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Caller;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandSpec.TransactionRole;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.config.Config;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of clients: logs clients in, and decides whether a user may run a request. Logs each denial.
 * For an unrestricted user, such as "default" initially, a check costs only two reads. Thread-safe.
 */
public final class AccessControl implements Invocation.KeyReadRule {
    public static final String WRONG_PASS = "WRONGPASS invalid username-password pair or user is disabled.";

    private final Users users;
    private final CommandCatalog catalog;
    private final AclRules rules;
    private final AccessLog log;

    public AccessControl(Users users, CommandTable table, Config config) {
        this.users = users;
        this.catalog = KeyAccesses.catalog(table);
        this.rules = new AclRules(
                catalog, () -> config.get(Config.ACL_PUBSUB_DEFAULT).equals("allchannels"));
        this.log = new AccessLog(() -> config.get(Config.ACL_LOG_MAX_LEN));
    }

    public Users users() {
        return users;
    }

    public AclRules rules() {
        return rules;
    }

    public AccessLog log() {
        return log;
    }

    // ---- login ----

    /** Resets a client to the state before login. */
    public void logOut(Client client) {
        client.login().account(users.defaultAccount());
        client.login().authenticated(!users.isLoginNeeded());
    }

    /**
     * Logs in the client of a call.
     *
     * @throws CommandException WRONGPASS; the state of the client is unchanged
     */
    public void logIn(Call call, byte[] name, byte[] password) {
        Client client = Client.of(call);
        Account account = users.find(Ascii.string(name));
        if (account == null || !account.user().admits(password)) {
            log.add(
                    Denial.Reason.AUTH,
                    context(client),
                    call.argument(0),
                    Ascii.string(name),
                    ClientLine.ofOrigin(client, call.nowMs()),
                    call.nowMs());
            throw new CommandException(WRONG_PASS);
        }
        if (!enter(client, account)) {
            throw new CommandException(WRONG_PASS);
        }
    }

    private boolean enter(Client client, Account account) {
        client.login().account(account);
        if (account.isDeleted()) { // just deleted: ACL DELUSER has not seen this client, so it won't disconnect it
            logOut(client);
            return false;
        }
        client.login().authenticated(true);
        return true;
    }

    /** Logs a new client in as the first enabled user that its certificate names (tls-auth-clients-user). */
    public void logInByCertificate(Client client) {
        List<String> names = client.connection().certificateNames();
        if (names.isEmpty()) {
            return;
        }
        for (String name : names) {
            Account account = users.find(name);
            if (account != null && account.user().isEnabled() && enter(client, account)) {
                return;
            }
        }
        long nowMs = client.connectedAtMs();
        log.add(
                Denial.Reason.TLS_CERT,
                context(client),
                new byte[0],
                names.get(0),
                ClientLine.ofOrigin(client, nowMs),
                nowMs);
    }

    // ---- permissions ----

    /** Whether a client may send a request now. Logs nothing. */
    public boolean mayRun(Client client, CommandSpec spec, byte[][] arguments) {
        return mayRun(client.login().user(), client.databaseOfNextCommand(), spec, arguments);
    }

    /** Whether a user may run a request in a database. Logs nothing. */
    public boolean mayRun(User user, int database, CommandSpec spec, byte[][] arguments) {
        return denial(user, database, spec, arguments) == null;
    }

    /** Returns why a user may not run a request; null if the user may. Logs nothing. */
    public @Nullable Denial denial(User user, int database, CommandSpec spec, byte[][] arguments) {
        return user.isUnrestricted() ? null : user.check(database, catalog.of(spec.id()), arguments);
    }

    /** Whether a user may run a request that reads keys which its arguments don't name (SORT with BY or GET). */
    @Override
    public boolean mayReadAnyKeyWith(Caller caller, int database, CommandSpec spec, byte[][] arguments) {
        User user = Client.of(caller).login().user();
        return user.isUnrestricted() || user.mayReadAnyKeyWith(database, catalog.of(spec.id()), arguments);
    }

    public CommandMetadata facts(CommandSpec spec) {
        return catalog.of(spec.id());
    }

    /** Returns the error if the client may not run its request, and logs the denial; null if the client may. */
    public @Nullable String refusal(Client client, CommandSpec spec, byte[][] arguments, long nowMs) {
        if (client.gateway().isSharedLink() && client.login().account().isDeleted()) {
            findAgain(client);
        }
        User user = client.login().user();
        boolean forbiddenAnyway = client.isInTransaction() && spec.is(Flag.NO_MULTI);
        Denial denial = forbiddenAnyway || isOfGateway(client, spec)
                ? null
                : denial(user, client.databaseOfNextCommand(), spec, arguments);
        if (denial == null) {
            return null;
        }
        client.request().received(spec, nowMs);
        note(client, user, denial, context(client), spec, arguments, nowMs);
        return "NOPERM " + denial.sentence(user, facts(spec));
    }

    /**
     * Whether a gateway sends the command on its own behalf. It must not fail: without MULTI, the commands of a
     * transaction would run one by one. The gateway has checked the MULTI or UNWATCH of its client.
     */
    private static boolean isOfGateway(Client client, CommandSpec spec) {
        return client.gateway().headers() != null
                && (spec.is(TransactionRole.MULTI) || spec.is(TransactionRole.UNWATCH));
    }

    /** The shared connection of a gateway outlives a deleted user, and that user may have been created again. */
    private void findAgain(Client client) {
        Account successor = users().find(client.login().account().name());
        if (successor != null) {
            client.login().account(successor);
        }
    }

    /** As {@link #refusal}, for a command that was queued in MULTI. Called when EXEC runs it. */
    @Nullable String refusalAtExec(Client client, CommandSpec spec, byte[][] arguments, long nowMs) {
        User user = client.login().user();
        Denial denial = denial(user, client.options().database(), spec, arguments);
        if (denial == null) {
            return null;
        }
        note(client, user, denial, AccessLog.Context.MULTI, spec, arguments, nowMs);
        return "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This"
                + " command is no longer allowed for the following reason: "
                + denial.reason().atExec();
    }

    /** As {@link #refusal}, for a command that a script calls. The error has no code at its start. */
    @Nullable String refusalInScript(Client client, int database, CommandSpec spec, byte[][] arguments, long nowMs) {
        User user = client.login().user();
        Denial denial = denial(user, database, spec, arguments);
        if (denial == null) {
            return null;
        }
        note(client, user, denial, AccessLog.Context.SCRIPT, spec, arguments, nowMs);
        return "ACL failure in script: " + denial.sentence(user, facts(spec));
    }

    private static AccessLog.Context context(Client client) {
        return client.isInTransaction() ? AccessLog.Context.MULTI : AccessLog.Context.TOPLEVEL;
    }

    private void note(
            Client client,
            User user,
            Denial denial,
            AccessLog.Context context,
            CommandSpec spec,
            byte[][] arguments,
            long nowMs) {
        byte[] object = denial.at() == 0 ? Ascii.bytes(spec.fullName()) : arguments[denial.at()];
        log.add(denial.reason(), context, object, user.name(), ClientLine.ofOrigin(client, nowMs), nowMs);
    }
}
