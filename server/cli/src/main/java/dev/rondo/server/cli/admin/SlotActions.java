package dev.rondo.server.cli.admin;

import static dev.rondo.server.cli.admin.Replies.joined;
import static dev.rondo.server.cli.admin.Replies.list;
import static dev.rondo.server.cli.admin.Replies.maps;
import static dev.rondo.server.cli.admin.Replies.shortId;

import dev.rondo.server.net.RespClient;
import dev.rondo.server.replication.verify.ReplicaComparison;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import picocli.CommandLine.ParseResult;

/** The actions on nodes and their slots. */
final class SlotActions {
    private SlotActions() {}

    static List<Action> all() {
        return List.of(
                Action.of("nodes", "Lists the nodes, with their slots or roles.", SlotActions::nodes),
                Action.of(
                        "slots", "Lists the slot ranges, their owners, and where they are moving.", SlotActions::slots),
                Action.of(
                        "compare",
                        "Compares the replicas of every slot on all nodes that can be reached.",
                        SlotActions::compare),
                Action.of(
                        "rebalance",
                        "Has the slots planned anew, which otherwise happens by itself.",
                        SlotActions::rebalance));
    }

    private static void nodes(Session session, ParseResult options) throws IOException {
        List<Map<String, String>> nodes = maps(session.command("RONDO", "NODES"));
        if (nodes.stream().anyMatch(node -> node.containsKey("role"))) {
            printGroup(session, nodes);
            return;
        }
        TextTable table = new TextTable("NODE", "ADDRESS", "STATE", "PRIMARY", "REPLICA", "WEIGHT", "ZONE", "");
        for (Map<String, String> node : nodes) {
            table.row(
                    shortId(node.get("id")),
                    node.get("address"),
                    node.get("state"),
                    node.get("primary-slots"),
                    node.get("replica-slots"),
                    node.get("weight"),
                    String.valueOf(node.get("zone")).isEmpty() ? "-" : node.get("zone"),
                    "1".equals(node.get("coordinator")) ? "coordinator" : "");
        }
        table.print(session.out());
    }

    private static void printGroup(Session session, List<Map<String, String>> nodes) throws IOException {
        TextTable table = new TextTable("NODE", "ADDRESS", "STATE", "ROLE", "ZONE");
        for (Map<String, String> node : nodes) {
            table.row(
                    shortId(node.get("id")),
                    node.get("address"),
                    node.get("state"),
                    node.get("role"),
                    String.valueOf(node.get("zone")).isEmpty() ? "-" : node.get("zone"));
        }
        table.print(session.out());
        session.raftField("raft_warning").lines().forEach(line -> session.out().println("Warning: " + line));
    }

    private static void slots(Session session, ParseResult options) throws IOException {
        TextTable table = new TextTable("SLOTS", "PRIMARY", "REPLICAS", "MOVING TO");
        for (Object each : list(session.command("RONDO", "SLOTS"))) {
            List<Object> range = list(each);
            List<Object> owners = list(range.get(2));
            List<Object> target = list(range.get(3));
            table.row(
                    range.get(0) + "-" + range.get(1),
                    owners.isEmpty() ? "nobody" : owners.get(0),
                    owners.size() < 2 ? "none" : joined(owners.subList(1, owners.size())),
                    target.equals(owners) ? "" : joined(target));
        }
        table.print(session.out());
    }

    private static void compare(Session session, ParseResult options) throws IOException {
        ReplicaComparison comparison = new ReplicaComparison();
        Map<String, String> addresses = new HashMap<>();
        for (Map<String, String> node : maps(session.command("RONDO", "NODES"))) {
            String id = String.valueOf(node.get("id"));
            String address = String.valueOf(node.get("address"));
            addresses.put(id, address);
            if (!List.of("away", "unreachable").contains(String.valueOf(node.get("state")))) {
                try (RespClient other = session.connect(address)) {
                    List<Object> digests = list(other.command("RONDO", "DIGEST"));
                    for (int i = 0; i < digests.size(); i += 2) {
                        LongStream runs = list(digests.get(i + 1)).stream().mapToLong(number -> (Long) number);
                        comparison.add(id, String.valueOf(digests.get(i)), runs.toArray());
                    }
                }
            }
        }
        comparison.compare();
        session.out().println(comparison.equal() + " replicas hold what their primaries do.");
        if (!comparison.undecided().isEmpty()) {
            session.out()
                    .println(comparison.undecided().cardinality()
                            + " slots have a replica that is not complete, or were written to, and were not compared.");
        }
        if (!comparison.differences().isEmpty()) {
            TextTable table = new TextTable("SLOT", "PRIMARY", "DIFFERING REPLICA");
            comparison
                    .differences()
                    .forEach(each ->
                            table.row(each.slot(), addresses.get(each.primary()), addresses.get(each.replica())));
            table.print(session.out());
            throw new IOException(comparison.differences().size()
                    + " replicas differ; RONDO DIGEST SLOT on both nodes tells in which keys");
        }
    }

    private static void rebalance(Session session, ParseResult options) throws IOException {
        session.command("RONDO", "REBALANCE");
        session.out().println("The slots are being planned anew.");
    }
}
