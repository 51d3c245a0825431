package dev.rondo.server.command.admin;

import dev.rondo.server.acl.AclFile;
import dev.rondo.server.acl.RuleException;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.Clients;
import dev.rondo.server.client.DiskWork;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Credential;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** ACL LOAD and ACL SAVE. Without a file of users, ACL LOAD reads the password file again. */
final class AclFileCommands {
    private static final Logger log = LoggerFactory.getLogger(AclFileCommands.class);

    private final NodeParts parts;

    AclFileCommands(NodeParts parts) {
        this.parts = parts;
    }

    void load(Call call) {
        Client caller = Client.of(call);
        if (!parts.config().get(Config.REQUIRE_PASS_FILE).isEmpty()
                && !parts.config().hasRulesForDefault()) {
            answer(call, "acl-load", () -> loadPassword(caller));
            return;
        }
        AclFile file = file();
        answer(call, "acl-load", () -> load(file, caller));
    }

    void save(Call call) {
        AclFile file = file();
        Client caller = Client.of(call);
        answer(call, "acl-save", () -> save(file, caller));
    }

    private AclFile file() {
        String name = parts.config().get(Config.ACL_FILE);
        if (name.isEmpty()) {
            throw new CommandException("ERR This Redis instance is not configured to use an ACL file. You may want to"
                    + " specify users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a"
                    + " Redis configuration file set) in order to store users in the Redis configuration.");
        }
        return new AclFile(parts.config().dir(), name);
    }

    /** Runs {@code work} and answers the client with its error message, or with OK if that is null. */
    private static void answer(Call call, String threadName, Supplier<@Nullable String> work) {
        Client client = Client.of(call);
        DiskWork.answer(call, threadName, () -> {
            String error = work.get();
            return reply -> {
                if (error == null) {
                    reply.ok();
                } else {
                    reply.error(error);
                }
                Clients.closeIfDeleted(client);
            };
        });
    }

    private synchronized @Nullable String load(AclFile file, Client caller) {
        Node node = parts.node().get();
        boolean isLoginNeeded = node.access().users().isLoginNeeded();
        try {
            List<User> users = file.load(node.access().rules());
            parts.shared().checkUsers(users);
            parts.shared().changeUsers(caller, List.of(), () -> {
                Users.Replacement replacement = node.access().users().replaceAll(users);
                node.clients().enforce(replacement.ofDefault());
                node.clients().disconnect(replacement.removed(), caller);
            });
            parts.shared().aclFileHas(caller, users);
            if (isLoginNeeded && !node.access().users().isLoginNeeded()) {
                log.warn("ACL LOAD: the file of users lets the user 'default' in without a password");
            }
            return null;
        } catch (RuleException e) {
            return "ERR " + e.getMessage();
        } catch (CommandException e) {
            return e.getMessage();
        }
    }

    private synchronized @Nullable String loadPassword(Client caller) {
        try {
            Credential password = parts.config().secrets().reloadPassword();
            setPassword(parts, caller, password);
            parts.shared().passwordFileHas(caller, password);
            return null;
        } catch (ConfigException e) {
            return "ERR " + e.getMessage();
        }
    }

    /** Puts a value of requirepass into effect. */
    static void setPassword(NodeParts parts, Client caller, Credential password) {
        Users users = parts.node().get().access().users();
        parts.shared().changeUsers(caller, List.of(User.DEFAULT_NAME), () -> users.defaultPassword(password.bytes()));
    }

    private synchronized @Nullable String save(AclFile file, Client caller) {
        try {
            List<User> users = parts.node().get().access().users().all();
            file.save(users);
            parts.shared().aclFileHas(caller, users);
            return null;
        } catch (IOException e) {
            log.error("Writing the file of users failed", e);
            return "ERR There was an error trying to save the ACLs. Please check the server logs for more information";
        }
    }
}
