package dev.rondo.server.command.admin;

import dev.rondo.server.acl.AclFile;
import dev.rondo.server.acl.RuleException;
import dev.rondo.server.acl.Users;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.Clients;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** ACL LOAD and ACL SAVE. */
final class AclFileCommands {
    private static final Logger log = LoggerFactory.getLogger(AclFileCommands.class);

    private final NodeParts parts;

    AclFileCommands(NodeParts parts) {
        this.parts = parts;
    }

    void load(Call call) {
        AclFile file = file();
        Client caller = Client.of(call);
        answer(call, "acl-load", () -> load(file, caller));
    }

    void save(Call call) {
        AclFile file = file();
        answer(call, "acl-save", () -> save(file));
    }

    private AclFile file() {
        String name = parts.config().get(Config.ACL_FILE);
        if (name.isEmpty()) {
            throw new CommandException("ERR This Redis instance is not configured to use an ACL file. You may want to"
                    + " specify users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a"
                    + " Redis configuration file set) in order to store users in the Redis configuration.");
        }
        return new AclFile(Path.of(parts.config().get(Config.DIR)), name);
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
                    reply.error("ERR " + error);
                }
                Clients.closeIfDeleted(client);
            };
        });
    }

    private synchronized @Nullable String load(AclFile file, Client caller) {
        Node node = parts.node().get();
        boolean isLoginNeeded = node.access().users().isLoginNeeded();
        try {
            Users.Replacement replacement =
                    node.access().users().replaceAll(file.load(node.access().rules()));
            node.clients().enforce(replacement.ofDefault());
            if (isLoginNeeded && !node.access().users().isLoginNeeded()) {
                log.warn("ACL LOAD: the file of users lets the user 'default' in without a password");
            }
            node.clients().disconnect(replacement.removed(), caller);
            return null;
        } catch (RuleException e) {
            return e.getMessage();
        }
    }

    private synchronized @Nullable String save(AclFile file) {
        try {
            file.save(parts.node().get().access().users().all());
            return null;
        } catch (IOException e) {
            log.error("Writing the file of users failed", e);
            return "There was an error trying to save the ACLs. Please check the server logs for more information";
        }
    }
}
