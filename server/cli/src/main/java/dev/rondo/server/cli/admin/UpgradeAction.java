package dev.rondo.server.cli.admin;

import dev.rondo.server.net.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code rondo admin upgrade status|finish}. */
final class UpgradeAction {
    private static final long WAIT_S = 30;
    private static final long POLL_MS = 100;

    /** The reply to RONDO UPGRADE STATUS. The obstacle is empty if there is none. */
    private record Status(long version, long supported, String obstacle, List<Map<String, String>> nodes) {
        static Status of(@Nullable Object reply) throws IOException {
            List<Object> words = Replies.list(reply);
            return new Status(
                    (Long) Replies.field(words, "cluster-version"),
                    (Long) Replies.field(words, "supported-version"),
                    (String) Replies.field(words, "obstacle"),
                    Replies.maps(Replies.field(words, "nodes")));
        }
    }

    private UpgradeAction() {}

    static Action action() {
        Action action = Action.of(
                "upgrade",
                "Shows how far an upgrade is, or ends it when all nodes run the new release.",
                UpgradeAction::run);
        action.spec()
                .addPositional(PositionalParamSpec.builder()
                        .index("0")
                        .required(true)
                        .paramLabel("status|finish")
                        .type(String.class)
                        .description("after finish, the cluster can't go back to the older release")
                        .build());
        return action;
    }

    private static void run(Session session, ParseResult options) throws IOException, InterruptedException {
        String step = options.matchedPositionalValue(0, "");
        switch (step) {
            case "status" -> print(status(session), session.out());
            case "finish" -> finish(session);
            default -> throw new IOException("upgrade needs status or finish, not " + step);
        }
    }

    private static Status status(Session session) throws IOException {
        return Status.of(session.command("RONDO", "UPGRADE", "STATUS"));
    }

    private static void print(Status status, Output out) {
        TextTable table = new TextTable("NODE", "ADDRESS", "SUPPORTS");
        for (Map<String, String> node : status.nodes) {
            table.row(
                    Replies.shortId(node.get("id")),
                    node.get("address"),
                    isAway(node) ? "unknown (away)" : "version " + node.get("supported-version"));
        }
        table.print(out);
        String version = "The cluster version is " + status.version + ". ";
        if (status.version == status.supported) {
            out.println(version + "There is no upgrade to finish.");
        } else if (status.obstacle.isEmpty()) {
            out.println(version + "The upgrade to version " + status.supported + " can be finished.");
        } else {
            out.println(version + "The upgrade can't be finished yet: " + status.obstacle + ".");
        }
    }

    private static boolean isAway(Map<String, String> node) {
        return "0".equals(node.get("supported-version"));
    }

    private static void finish(Session session) throws IOException, InterruptedException {
        Status before = status(session);
        session.command("RONDO", "UPGRADE", "FINISH");
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        for (Map<String, String> node : before.nodes) {
            if (!isAway(node)) {
                awaitVersion(session, String.valueOf(node.get("address")), before.supported, endNs);
            }
        }
        session.out().println("The cluster version is " + before.supported + ". Older releases are refused.");
    }

    /** Asks with INFO, because a node may allow RONDO only to local clients. */
    private static void awaitVersion(Session session, String address, long version, long endNs)
            throws IOException, InterruptedException {
        try (RespClient node = session.connect(address)) {
            while (String.valueOf(node.command("INFO", "cluster"))
                    .lines()
                    .noneMatch(("cluster_version:" + version)::equals)) {
                if (System.nanoTime() - endNs > 0) {
                    throw new IOException("it still has the old version after " + WAIT_S + " s; see its log");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
            }
        } catch (IOException e) {
            throw new IOException(
                    "the upgrade may be finished, but " + address + " does not confirm it: " + e.getMessage(), e);
        }
    }
}
