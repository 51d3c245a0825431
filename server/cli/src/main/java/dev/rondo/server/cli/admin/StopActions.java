package dev.rondo.server.cli.admin;

import static dev.rondo.server.cli.admin.Replies.maps;
import static dev.rondo.server.cli.admin.Replies.shortId;

import java.io.IOException;
import java.net.ConnectException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The actions that stop nodes, and the check that says whether this is safe. */
final class StopActions {
    private static final int POLL_MS = 100;
    private static final int DEFAULT_WAIT_S = 600;

    /** Returns what is still in the way, as a sentence; empty if nothing is. */
    @FunctionalInterface
    private interface Obstacle {
        String find() throws IOException;
    }

    /** A node has taken its stop back, so waiting is useless. */
    private static final class NodeStaysException extends IOException {
        private static final long serialVersionUID = 1L;

        NodeStaysException(CheckReply.Node node) {
            super(node.address()
                    + " keeps running, because the other nodes could not take all of its slots. Its log says why.");
        }
    }

    private StopActions() {}

    static List<Action> all() {
        return List.of(
                Action.of(
                                "check",
                                "Says whether the cluster can lose a node or a zone now, and whether the rest would fit."
                                        + " With NODE: whether it may be stopped. The exit code is 0 for yes.",
                                StopActions::check)
                        .onNode("0..1")
                        .with(waitOption("for a yes", 0)),
                Action.of(
                                "restart",
                                "Restarts NODE, or all nodes one after the other, each when that is safe.",
                                StopActions::restart)
                        .onNode("0..1")
                        .with(waitOption("for each node", DEFAULT_WAIT_S))
                        .with(forceOption()),
                Action.of(
                                "leave",
                                "Removes NODE for good. If it runs, it hands over its slots and stops.",
                                StopActions::leave)
                        .onNode("1")
                        .with(waitOption("until it is gone", DEFAULT_WAIT_S))
                        .with(forceOption()));
    }

    private static OptionSpec.Builder waitOption(String what, int defaultS) {
        return OptionSpec.builder("--wait")
                .type(Integer.class)
                .paramLabel("SECONDS")
                .description("how long to wait " + what + "; default: " + defaultS);
    }

    private static OptionSpec.Builder forceOption() {
        return OptionSpec.builder("--force").description("even if slots lose their majority or their last copy");
    }

    private static void check(Session session, ParseResult options) throws IOException, InterruptedException {
        String name = Action.node(options);
        long deadlineNs = deadlineNs(options.matchedOptionValue("--wait", 0));
        if (!name.isEmpty()) {
            await(deadlineNs, name + " must not be stopped now.", () -> {
                CheckReply.Node node = CheckReply.ask(session).node(name);
                if (!node.stopWarning().isEmpty()) { // comes only with a yes
                    session.out().println("Warning: " + node.stopWarning());
                }
                return node.stopRefusal();
            });
            session.out().println(name + " may be stopped.");
            return;
        }
        CheckReply answer = askOnceListening(session, deadlineNs);
        while (!answer.isSafe() && pause(deadlineNs)) {
            answer = askOnceListening(session, deadlineNs);
        }
        TextTable table = new TextTable("NODE", "ADDRESS", "SERVES", "MAY STOP", "");
        for (CheckReply.Node node : answer.nodes()) {
            boolean serves = node.outage().isEmpty();
            table.row(
                    shortId(node.id()),
                    node.address(),
                    serves ? "yes" : "no",
                    node.stopRefusal().isEmpty() ? "yes" : "no",
                    serves ? node.stopRefusal() : node.outage());
        }
        table.print(session.out());
        for (CheckReply.Node node : answer.nodes()) {
            if (!node.disk().isEmpty()) {
                session.out().println("Disk of " + node.address() + ": " + node.disk());
            }
        }
        answer.reasons().forEach(session.out()::println);
        if (!answer.isSafe()) {
            throw new IOException("the cluster is not safe");
        }
    }

    /** The node may just have been started. */
    private static CheckReply askOnceListening(Session session, long deadlineNs)
            throws IOException, InterruptedException {
        while (true) {
            try {
                return CheckReply.ask(session);
            } catch (ConnectException e) {
                if (!pause(deadlineNs)) {
                    throw e;
                }
            }
        }
    }

    private static void restart(Session session, ParseResult options) throws IOException, InterruptedException {
        int waitS = options.matchedOptionValue("--wait", DEFAULT_WAIT_S);
        boolean isForced = options.hasMatchedOption("--force");
        String name = Action.node(options);
        CheckReply before = CheckReply.ask(session);
        if (!isForced && name.isEmpty() && !before.activity().isEmpty()) {
            session.out().println("Waiting: " + before.activity());
            await(
                    deadlineNs(waitS),
                    "no node was restarted.",
                    () -> CheckReply.ask(session).activity());
            before = CheckReply.ask(session);
        }
        warn(session, before);
        List<CheckReply.Node> nodes = name.isEmpty() ? inRestartOrder(session, before) : List.of(before.node(name));
        for (CheckReply.Node node : nodes) {
            if (name.isEmpty() && !node.hasReported()) {
                throw new IOException("no node was restarted, because " + node.address()
                        + " does not answer. Start or remove it first, or name the node to restart.");
            }
        }
        for (int i = 0; i < nodes.size(); i++) {
            CheckReply.Node node = CheckReply.ask(session).node(nodes.get(i).id());
            CheckReply.Node next = nodes.get(Math.min(i + 1, nodes.size() - 1));
            long startNs = System.nanoTime();
            stop(session, "RONDO", "RESTART", node.id(), isForced);
            session.out().println(node.address() + " restarts.");
            await(
                    deadlineNs(waitS),
                    node.address() + " is not back in full after " + waitS + " s, so no other node is stopped.",
                    () -> afterRestart(CheckReply.ask(session), node, next, isForced));
            session.out()
                    .println("%s is back after %.1f s.".formatted(node.address(), (System.nanoTime() - startNs) / 1e9));
        }
    }

    /** The primary of a replicated server comes last, so that clients see only one switch. */
    private static List<CheckReply.Node> inRestartOrder(Session session, CheckReply answer) throws IOException {
        List<String> last = maps(session.command("RONDO", "NODES")).stream()
                .filter(node -> "primary".equals(node.get("role")))
                .map(node -> String.valueOf(node.get("id")))
                .toList();
        return answer.nodes().stream()
                .sorted(Comparator.comparing(node -> last.contains(node.id())))
                .toList();
    }

    private static String afterRestart(
            CheckReply now, CheckReply.Node restarted, CheckReply.Node next, boolean isForced) throws IOException {
        CheckReply.Node node = now.node(restarted.id());
        if (node.hasStayed(restarted)) {
            throw new NodeStaysException(node);
        }
        if (node.incarnation().equals(restarted.incarnation())) {
            return "It has not stopped yet.";
        }
        if (!node.outage().isEmpty()) {
            return node.outage();
        }
        return isForced ? now.activity() : now.node(next.id()).stopRefusal();
    }

    private static void leave(Session session, ParseResult options) throws IOException, InterruptedException {
        int waitS = options.matchedOptionValue("--wait", DEFAULT_WAIT_S);
        long startNs = System.nanoTime();
        CheckReply before = CheckReply.ask(session);
        String name = Action.node(options);
        if (before.nodes().stream().noneMatch(each -> each.hasName(name))) { // only Raft groups may still know it
            stop(session, "CLUSTER", "LEAVE", name, options.hasMatchedOption("--force"));
            await(
                    deadlineNs(waitS),
                    name + " is still a voter after " + waitS + " s.",
                    () -> isAbsentVoter(session, name) ? "Each Raft group needs its quorum to remove it." : "");
            session.out().println(name + " has left.");
            return;
        }
        CheckReply.Node node = before.node(name);
        boolean isOwn = node.id().equals(session.nodeId());
        warn(session, before);
        stop(session, "CLUSTER", "LEAVE", node.id(), options.hasMatchedOption("--force"));
        session.out().println(node.address() + " hands over what it has.");
        await(
                deadlineNs(waitS),
                node.address() + " has not left after " + waitS + " s.",
                () -> isMember(session, node, isOwn) ? whileLeaving(CheckReply.ask(session), node) : "");
        session.out()
                .println("%s has left after %.1f s.".formatted(node.address(), (System.nanoTime() - startNs) / 1e9));
    }

    private static String whileLeaving(CheckReply now, CheckReply.Node leaving) throws NodeStaysException {
        if (now.nodes().stream().anyMatch(each -> each.hasStayed(leaving))) {
            throw new NodeStaysException(leaving);
        }
        return "The handover goes on.";
    }

    /** @param isOwn whether the session talks to the node itself, which is gone when it refuses connections */
    private static boolean isMember(Session session, CheckReply.Node node, boolean isOwn) throws IOException {
        try {
            return isAbsentVoter(session, shortId(node.id()))
                    || maps(session.command("RONDO", "NODES")).stream()
                            .anyMatch(each -> node.id().equals(each.get("id")));
        } catch (ConnectException e) {
            if (isOwn) {
                return false;
            }
            throw e;
        }
    }

    private static boolean isAbsentVoter(Session session, String name) throws IOException {
        return session.raftField("raft_absent_voters").contains(name);
    }

    private static void warn(Session session, CheckReply answer) {
        if (!answer.isSafe()) {
            answer.reasons().forEach(reason -> session.out().println("Warning: " + reason));
        }
    }

    private static void stop(Session session, String command, String subcommand, String node, boolean isForced)
            throws IOException {
        if (isForced) {
            session.command(command, subcommand, node, "FORCE");
        } else {
            session.command(command, subcommand, node);
        }
    }

    /** A failed request counts as an obstacle, because the node that answers may be the one that restarts. */
    private static void await(long deadlineNs, String failure, Obstacle obstacle)
            throws IOException, InterruptedException {
        String last;
        do {
            try {
                last = obstacle.find();
            } catch (NodeStaysException e) {
                throw e;
            } catch (IOException e) {
                last = "The check has failed: " + e.getMessage();
            }
        } while (!last.isEmpty() && pause(deadlineNs));
        if (!last.isEmpty()) {
            throw new IOException(failure + " " + last);
        }
    }

    private static long deadlineNs(int waitS) {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(waitS);
    }

    /** Waits a moment. Returns whether there is time for another attempt. */
    private static boolean pause(long deadlineNs) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(POLL_MS);
        return System.nanoTime() - deadlineNs < 0;
    }
}
