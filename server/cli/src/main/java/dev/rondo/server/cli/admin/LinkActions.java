package dev.rondo.server.cli.admin;

import static dev.rondo.server.cli.admin.Replies.maps;
import static dev.rondo.server.cli.admin.Replies.shortId;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The actions on the links between nodes. */
final class LinkActions {
    private LinkActions() {}

    static List<Action> all() {
        return List.of(
                Action.of("links", "Lists the node's links to the others.", LinkActions::links),
                Action.of(
                                "break-link",
                                "Drops all traffic of the cluster bus between the node and NODE until it is healed.",
                                LinkActions::breakLink)
                        .onNode("1")
                        .with(OptionSpec.builder("--oneway")
                                .type(String.class)
                                .paramLabel("in|out")
                                .description("drop only what comes in from NODE, or only what goes out to it")),
                Action.of("heal-link", "Heals the link to NODE that was broken on the node.", LinkActions::healLink)
                        .onNode("1"),
                Action.of("heal-all", "Heals every link that was broken on the node.", LinkActions::healAll));
    }

    private static void links(Session session, ParseResult options) throws IOException {
        TextTable table = new TextTable("NODE", "ADDRESS", "STATE", "BROKEN", "SENT", "RECEIVED", "BACKLOG");
        for (Map<String, String> link : maps(session.command("RONDO", "LINKS"))) {
            table.row(
                    shortId(link.get("node")),
                    link.get("address"),
                    link.get("state"),
                    link.get("broken"),
                    link.get("sent-bytes"),
                    link.get("received-bytes"),
                    link.get("backlog-bytes"));
        }
        table.print(session.out());
    }

    private static void breakLink(Session session, ParseResult options) throws IOException {
        String node = Action.node(options);
        String oneWay = options.matchedOptionValue("--oneway", null);
        if (oneWay == null) {
            session.command("RONDO", "BREAK-LINK", node);
        } else {
            session.command("RONDO", "BREAK-LINK", node, "ONEWAY", oneWay);
        }
        session.out()
                .println("The link to " + node + " is broken" + (oneWay == null ? "." : ", one way: " + oneWay + "."));
    }

    private static void healLink(Session session, ParseResult options) throws IOException {
        session.command("RONDO", "HEAL-LINK", Action.node(options));
        session.out().println("The link to " + Action.node(options) + " is healed.");
    }

    private static void healAll(Session session, ParseResult options) throws IOException {
        session.out().println(session.command("RONDO", "HEAL-ALL") + " links healed.");
    }
}
