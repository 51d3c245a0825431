package dev.rondo.server.cli.admin;

import static dev.rondo.server.cli.admin.Replies.field;
import static dev.rondo.server.cli.admin.Replies.list;

import dev.rondo.membership.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The reply to RONDO CHECK. A text is empty if there is nothing to say. */
record CheckReply(boolean isSafe, List<String> reasons, String activity, List<Node> nodes) {
    record Node(
            String id,
            String address,
            String incarnation,
            boolean isStopping,
            String outage,
            String stopRefusal,
            String stopWarning,
            String disk) {
        /** Whether this is the same run of the same node as before, and it reports that it does not stop. */
        boolean hasStayed(Node before) {
            return id.equals(before.id) && incarnation.equals(before.incarnation) && hasReported() && !isStopping;
        }

        boolean hasReported() {
            return !incarnation.equals("0");
        }

        boolean hasName(String name) {
            return address.equals(HostPort.withoutBrackets(name)) || id.startsWith(name);
        }
    }

    static CheckReply ask(Session session) throws IOException {
        List<Object> reply = list(session.command("RONDO", "CHECK"));
        List<Node> nodes = new ArrayList<>();
        for (Object each : list(field(reply, "nodes"))) {
            List<Object> node = list(each);
            nodes.add(new Node(
                    text(node, "id"),
                    text(node, "address"),
                    text(node, "incarnation"),
                    text(node, "stopping").equals("1"),
                    text(node, "outage"),
                    text(node, "stop-refusal"),
                    text(node, "stop-warning"),
                    text(node, "disk")));
        }
        return new CheckReply(
                text(reply, "safe").equals("1"),
                list(field(reply, "reasons")).stream().map(String::valueOf).toList(),
                text(reply, "activity"),
                nodes);
    }

    private static String text(List<Object> map, String name) {
        return field(map, name).toString();
    }

    /** The node with this address, or with an id that begins so. */
    Node node(String name) throws IOException {
        List<Node> meant = nodes.stream().filter(node -> node.hasName(name)).toList();
        if (meant.size() != 1) {
            throw new IOException(
                    meant.isEmpty() ? "there is no node " + name : name + " fits " + meant.size() + " nodes");
        }
        return meant.get(0);
    }
}
