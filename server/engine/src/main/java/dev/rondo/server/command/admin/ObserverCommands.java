package dev.rondo.server.command.admin;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.OutputPolicy;
import java.util.ArrayList;
import java.util.List;

/** Commands that observe what a node runs: MONITOR, the command logs and HOTKEYS. */
public final class ObserverCommands {
    private final NodeParts parts;
    private final OutputPolicy outputPolicy;

    public ObserverCommands(NodeParts parts) {
        this.parts = parts;
        this.outputPolicy = new OutputPolicy(parts.config());
    }

    public List<CommandSpec> commands() {
        List<CommandSpec> commands = new ArrayList<>(new CommandLogCommands(parts).commands());
        commands.add(command("monitor", 1)
                .flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.ENDLESS_REPLY)
                .routing(Routing.ONE_NODE)
                .runs(this::monitor));
        commands.add(new HotKeysCommands(parts).command());
        return commands;
    }

    /** As in Redis, a client that monitors already gets no reply. */
    private void monitor(Call call) {
        Client client = Client.of(call);
        if (client.isInTransaction()) {
            throw new CommandException("ERR MONITOR isn't allowed for DENY BLOCKING client");
        }
        if (!client.subscriptions().isMonitor()) {
            parts.node().get().observers().monitors().add(client);
            outputPolicy.apply(client);
            call.reply().ok();
        }
    }
}
