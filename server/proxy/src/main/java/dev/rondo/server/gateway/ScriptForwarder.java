package dev.rondo.server.gateway;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Transaction.Queued;
import dev.rondo.server.command.CommandSpec.ScriptArgument;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.Script;
import dev.rondo.server.scripting.ScriptCache;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the script caches of all nodes look like one. The gateway keeps the source of each EVAL, and asks all nodes for
 * the source of a digest that it does not know. It then sends EVAL in place of EVALSHA:
 *
 * <ul>
 *   <li>for a single command, after the node has answered NOSCRIPT;
 *   <li>in a transaction at once, because the other commands would already have run.
 * </ul>
 *
 * <p>Confined to one event loop.
 */
final class ScriptForwarder {
    /** Maximum number of digests that one request looks for. No cache holds more sources. */
    private static final int MAX_FETCHED = ScriptCache.MAX_EVALUATED;

    private static final byte[] EVAL = Ascii.bytes("EVAL");
    private static final byte[] EVAL_RO = Ascii.bytes("EVAL_RO");
    private static final byte[] SOURCES = Ascii.bytes("SOURCES");
    private static final byte[] NO_SCRIPT = ForwardedRequest.error(Errors.NO_SCRIPT);
    private static final String SYNTAX_ERROR = "ERR " + Script.COMPILE_ERROR;

    private final Node node;
    private final Router router;
    private final ScriptCache cache;

    ScriptForwarder(Node node, Router router) {
        this.node = node;
        this.router = router;
        this.cache = node.scripts().cache();
    }

    /** Asks all nodes for the scripts of these commands that this node lacks. The result tells when that is over. */
    CompletableFuture<?> fetchUnknown(ProxySession session, List<Queued> commands) {
        Set<String> unknown = new HashSet<>();
        for (Queued command : commands) {
            String digest = digest(command);
            if (digest != null && unknown.size() < MAX_FETCHED && cache.source(digest) == null) {
                unknown.add(digest);
            }
        }
        if (unknown.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        byte[][] question = Stream.concat(
                        Stream.of(Link.RONDO, SOURCES), unknown.stream().map(Ascii::bytes))
                .toArray(byte[][]::new);
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        new AllNodesRequest(session, router, question).collect(replies -> {
            for (byte[] reply : replies) { // an error has no elements
                EncodedReplies.elements(reply).forEach(source -> cache.keepSource(EncodedReplies.text(source)));
            }
            over.complete(true);
        });
        return over;
    }

    /** Runs a script or function on the node of a slot. */
    void forward(ProxySession session, Queued command, int slot, Consumer<byte[]> onReply) {
        Consumer<byte[]> answered = reply -> {
            Queued again = Arrays.equals(reply, NO_SCRIPT) ? withSource(session.client(), command) : null;
            if (again == null) {
                remember(command, reply);
                onReply.accept(reply);
            } else {
                forward(session, again, slot, onReply);
            }
        };
        session.submit(new ForwardedRequest(
                        session, command.arguments(), slot, command.spec().is(Flag.READONLY), answered)
                .exclusive()
                .of(command.spec()));
    }

    /** The commands of a transaction, with the source in the first use of each script. */
    List<byte[][]> withSources(Client client, List<Queued> queue) {
        Set<String> sent = new HashSet<>();
        List<byte[][]> commands = new ArrayList<>(queue.size());
        for (Queued command : queue) {
            String digest = digest(command);
            Queued replaced = digest != null && sent.add(digest) ? withSource(client, command) : null;
            commands.add((replaced == null ? command : replaced).arguments());
        }
        return commands;
    }

    /** Keeps the source if the command is an EVAL that another node has answered. */
    void remember(Queued command, byte[] reply) {
        if (command.spec().scriptArgument() == ScriptArgument.SOURCE
                && !(EncodedReplies.isError(reply)
                        && ForwardedRequest.text(reply).startsWith(SYNTAX_ERROR))) {
            cache.keepSource(command.arguments()[1]);
        }
    }

    /** The EVAL for an EVALSHA. Null for other commands, for an unknown script, and if the user may not run both. */
    private @Nullable Queued withSource(Client client, Queued command) {
        String digest = digest(command);
        byte[] source = digest == null ? null : cache.source(digest);
        if (source == null || !mayRun(client, command)) {
            return null;
        }
        byte[][] arguments = command.arguments().clone();
        arguments[0] = command.spec().is(Flag.READONLY) ? EVAL_RO : EVAL;
        arguments[1] = source;
        Queued eval = new Queued(Objects.requireNonNull(node.commands().named(arguments)), arguments);
        return mayRun(client, eval) ? eval : null;
    }

    private boolean mayRun(Client client, Queued command) {
        return node.access().mayRun(client, command.spec(), command.arguments());
    }

    private static @Nullable String digest(Queued command) {
        boolean hasDigest = command.spec().scriptArgument() == ScriptArgument.DIGEST
                && command.arguments()[1].length == Script.SHA1_CHARS;
        return hasDigest ? Ascii.string(command.arguments()[1]) : null;
    }
}
