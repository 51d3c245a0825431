package dev.rondo.server.cli.admin;

import static dev.rondo.server.cli.admin.Replies.maps;

import dev.rondo.server.net.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The actions that stop nodes. */
final class StopActions {
    private static final int POLL_MS = 100;
    private static final int DEFAULT_WAIT_S = 60;

    private StopActions() {}

    static List<Action> all() {
        return List.of(Action.of(
                        "leave",
                        "Has NODE hand over all its slots and stop; waits until it is gone.",
                        StopActions::leave)
                .onNode("1")
                .with(OptionSpec.builder("--wait")
                        .type(Integer.class)
                        .paramLabel("SECONDS")
                        .description("how long to wait; default: " + DEFAULT_WAIT_S)));
    }

    private static void leave(Session session, ParseResult options) throws IOException, InterruptedException {
        String node = Action.node(options);
        int waitS = options.matchedOptionValue("--wait", DEFAULT_WAIT_S);
        long startNs = System.nanoTime();
        String id = idOf(session, node);
        session.command("CLUSTER", "LEAVE", node);
        session.out().println(node + " hands over what it has.");
        while (isThere(session, id)) {
            if (System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(waitS)) {
                throw new IOException(node + " has not left after " + waitS + " s; it goes on trying");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
        session.out().printf("%s has left after %.1f s.%n", node, (System.nanoTime() - startNs) / 1e9);
    }

    private static String idOf(Session session, String node) throws IOException {
        for (Map<String, String> each : maps(session.command("RONDO", "NODES"))) {
            if (node.equals(each.get("address"))
                    || String.valueOf(each.get("id")).startsWith(node)) {
                return String.valueOf(each.get("id"));
            }
        }
        throw new IOException("there is no node " + node);
    }

    private static boolean isThere(Session session, String id) throws IOException {
        try {
            return maps(session.command("RONDO", "NODES")).stream().anyMatch(each -> id.equals(each.get("id")));
        } catch (RespClient.ReplyException e) {
            throw e;
        } catch (IOException e) {
            return false; // the leaving node is the one that has answered so far
        }
    }
}
