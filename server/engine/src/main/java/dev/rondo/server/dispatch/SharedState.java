package dev.rondo.server.dispatch;

import dev.rondo.server.acl.User;
import dev.rondo.server.client.Client;
import dev.rondo.server.config.Credential;
import dev.rondo.server.scripting.ScriptException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Passes a client's changes of users, settings, functions and scripts on to the cluster. The client's reply then {@link
 * dev.rondo.server.client.RequestState#awaitConfirmation waits} for the other nodes. No method waits for a disk or a
 * node, but a change takes a lock and copies the index of its section of the state. The checks throw a {@code
 * CommandException}. Thread-safe.
 */
public interface SharedState {
    /** For a server without a cluster. */
    SharedState NONE = new SharedState() {};

    /** Whether other nodes can change this state too. */
    default boolean hasOtherNodes() {
        return false;
    }

    /** Checks that the cluster can keep these versions of users. */
    default void checkUsers(List<User> users) {}

    /**
     * Runs a change of this node's users. No change from another node comes in between.
     *
     * @param names the users that it is about; empty if it is about all
     */
    default void changeUsers(Client client, List<String> names, Runnable change) {
        change.run();
    }

    /** Checks that there is room for these values of directives. */
    default void checkSettings(Map<String, byte[]> values) {}

    default void settingsChanged(Client client, Collection<String> names) {}

    /** Checks that there is room for these function libraries. */
    default void checkLibraries(List<byte[]> codes) throws ScriptException {}

    /** Must be called on the thread that has changed the libraries. */
    default void librariesChanged(Client client) {}

    /** The same without a client. The result is empty when the other nodes have confirmed, and otherwise an error. */
    default CompletableFuture<String> publishLibraries() {
        return CompletableFuture.completedFuture("");
    }

    /** Checks that a script is not too large. */
    default void checkScript(byte[] body) {}

    default void scriptLoaded(Client client, String sha1, byte[] body) {}

    default void scriptsFlushed(Client client) {}

    /** The ACL file was read or written, and has these users. The next start must not take them for an edit. */
    default void aclFileHas(Client client, List<User> users) {}

    /** The same for the password file. */
    default void passwordFileHas(Client client, Credential password) {}

    /** The same after CONFIG REWRITE. */
    default void configRewritten(Client client) {}
}
