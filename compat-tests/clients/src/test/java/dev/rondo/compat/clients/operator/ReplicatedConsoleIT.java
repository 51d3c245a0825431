package dev.rondo.compat.clients.operator;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console of a replica. See {@link ConsoleIT} for the browser. */
@Tag("browser")
@Tag("soak")
class ReplicatedConsoleIT {
    @Test
    void thePageOfAReplicaNamesThePrimaryAndSendsCommandsToIt() {
        try (RondoGroup group =
                        RondoGroup.start(2, port -> List.of("--console-port", "" + RondoNodes.gatewayPort(port)));
                Browser browser = new Browser()) {
            String console = RondoCluster.consoleOf(group.replicas().get(0));
            browser.open(console);
            browser.await(
                    "//*[@id='health']",
                    "2 nodes, the primary is " + group.primary().port());
            browser.await("//*[@id='nodes']", "replica, this page");

            browser.click("//a[@href='#commands']");
            browser.type("//*[@id='command']", "SET greeting hello");
            browser.await("//*[@id='output']", "OK");
            browser.click("//a[@href='#keys']");
            browser.await("//*[@id='view-keys']", "greeting");
        }
    }
}
