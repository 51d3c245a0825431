package dev.rondo.server.command.admin;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.DiskWork;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.metrics.Version;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commands for the node as a whole: INFO, LOLWUT, SHUTDOWN and TIME. */
public final class ServerCommands {
    private static final Logger log = LoggerFactory.getLogger(ServerCommands.class);
    private static final Set<String> SHUTDOWN_OPTIONS =
            Set.of("nosave", "save", "now", "force", "safe", "failover", "abort");

    private final NodeParts parts;

    public ServerCommands(NodeParts parts) {
        this.parts = parts;
    }

    public List<CommandSpec> commands() {
        return List.of(
                command("info", -1)
                        .flags(Flag.LOADING, Flag.STALE)
                        .acl(Category.DANGEROUS)
                        .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
                        .routing(Routing.allShards(ResponsePolicy.INFO))
                        .runs(this::info),
                command("lolwut", -1)
                        .flags(Flag.READONLY, Flag.FAST)
                        .routing(Routing.ANY_NODE)
                        .runs(this::lolwut),
                command("shutdown", -1)
                        .flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.NO_MULTI, Flag.ALLOW_BUSY)
                        .routing(Routing.ONE_NODE)
                        .runs(this::shutdown),
                command("time", 1)
                        .flags(Flag.LOADING, Flag.STALE, Flag.FAST)
                        .tips("nondeterministic_output")
                        .routing(Routing.ANY_NODE)
                        .runs(this::time));
    }

    private void info(Call call) {
        List<String> sections = new ArrayList<>();
        for (int i = 1; i < call.count(); i++) {
            sections.add(Ascii.string(call.argument(i)).toLowerCase(Locale.ROOT));
        }
        boolean isAtReplicaPort = Client.of(call).isAtReplicaPort();
        boolean isResp3 = call.reply().isResp3();
        InfoSections info = parts.info();
        Supplier<Consumer<ReplyWriter>> report = () -> {
            String text = isAtReplicaPort ? info.textAtReplicaPort(sections) : info.text(sections);
            return reply -> {
                reply.resp3(isResp3);
                reply.verbatim("txt", Ascii.bytes(text));
            };
        };
        if (!sections.contains("keysizes")) {
            parts.slowReplies().answer(call, reply -> report.get().accept(reply));
        } else if (call.mayWait()) {
            DiskWork.answer(call, "key-sizes", report); // it would hold up the other reports
        } else {
            throw new CommandException(
                    "ERR INFO keysizes visits all keys, so it can't be part of a transaction or script");
        }
    }

    private void time(Call call) {
        long micros = call.nowMicros(parts.node().get().clock());
        call.reply().array(2);
        call.reply().bulkLong(micros / 1_000_000);
        call.reply().bulkLong(micros % 1_000_000);
    }

    /** LOLWUT VERSION n draws n nodes. */
    private void lolwut(Call call) {
        int nodes = 3;
        if (call.count() >= 3 && Arguments.is(call.argument(1), "version")) {
            nodes = (int) Math.max(1, Math.min(Ring.maxNodes(), call.longArgument(2)));
        }
        String text = Ring.draw(nodes) + "\nRondo ver. " + Version.rondo() + " (Redis ver. " + Version.REDIS + ")\n";
        call.reply().verbatim("txt", Ascii.bytes(text));
    }

    /**
     * Sends no reply on success: the connection ends. A cluster node first hands over its slots. NOW skips the
     * handover, even one that has begun. A server without a cluster first saves its keys, if it has save points.
     * FAILOVER asks for what a node does anyway.
     */
    private void shutdown(Call call) {
        Set<String> words = new HashSet<>();
        for (int i = 1; i < call.count(); i++) {
            words.add(Ascii.string(call.argument(i)).toLowerCase(Locale.ROOT));
        }
        boolean illegal = words.contains("abort") && words.size() > 1
                || words.contains("save") && words.contains("nosave")
                || !SHUTDOWN_OPTIONS.containsAll(words);
        if (illegal) {
            throw CommandException.syntax();
        }
        if (words.contains("save") && call.isCluster() && !words.contains("force")) {
            log.error("SHUTDOWN SAVE refused: a cluster node does not load snapshots");
            throw new CommandException("ERR Errors trying to SHUTDOWN. Check logs.");
        }
        if (words.contains("safe")
                && !words.contains("force")
                && call.isCluster()
                && call.keyspace().keyCounts().slots(KeyCounts.Holding.SERVED) > 0) {
            log.error("SHUTDOWN SAFE refused: this node serves slots. 'rondo admin check' says whether it may stop");
            throw new CommandException("ERR Errors trying to SHUTDOWN. Check logs.");
        }
        if (words.contains("abort")) {
            throw new CommandException("ERR No shutdown in progress.");
        }
        log.info("SHUTDOWN asked for by {}", Client.of(call).connection().remoteAddress());
        Runnable stop = words.contains("now") ? parts.stopNow() : parts.stop();
        boolean saves = words.contains("save")
                || !words.contains("nosave") && parts.config().savesKeys();
        if (saves && !call.isCluster()) {
            saveAndStop(call, stop, words.contains("force"));
            return;
        }
        if (words.contains("nosave")) {
            parts.node().get().storage().endWithoutSaving();
        }
        Client.of(call).connection().suspendUntilStop();
        stop.run();
    }

    /** Stops the node when its keys are saved. If that fails, the node goes on serving, unless it must stop. */
    private void saveAndStop(Call call, Runnable stop, boolean must) {
        String busy = parts.scripts().busyError();
        if (busy != null) {
            throw new CommandException(busy);
        }
        Node node = parts.node().get();
        node.pauseGate().pause(PauseGate.Cause.SHUTDOWN, PauseGate.Mode.WRITE, Long.MAX_VALUE);
        DiskWork.answer(call, "shutdown", () -> {
            try {
                node.storage().saveLast();
            } catch (IOException | RuntimeException | Error e) {
                log.error("The keys could not be saved", e);
                if (!must) {
                    node.pauseGate().unpause(PauseGate.Cause.SHUTDOWN);
                    return reply -> reply.error("ERR Errors trying to SHUTDOWN. Check logs.");
                }
                node.storage().endWithoutSaving();
            }
            stop.run();
            return reply -> {};
        });
    }
}
