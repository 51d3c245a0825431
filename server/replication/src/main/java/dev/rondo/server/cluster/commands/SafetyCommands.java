package dev.rondo.server.cluster.commands;

import dev.rondo.membership.Member;
import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.MemberLookup;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.cluster.safety.Safety;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The subcommands that wait for the {@link SafetyCheck}. */
public final class SafetyCommands {
    private final ClusterService cluster;
    private final SafetyCheck check;

    public SafetyCommands(ClusterService cluster, SafetyCheck check) {
        this.cluster = cluster;
        this.check = check;
    }

    /** RONDO CHECK. */
    void check(Call call) {
        boolean usesTls = Client.of(call).connection().usesTls();
        replyLater(call, check::check, (safety, reply) -> write(safety, usesTls, reply));
    }

    private static void write(Safety safety, boolean usesTls, ReplyWriter reply) {
        reply.map(4);
        reply.bulk("safe");
        reply.integer(safety.isSafe() ? 1 : 0);
        reply.bulk("reasons");
        reply.array(safety.sentences().size());
        safety.sentences().forEach(sentence -> reply.bulk(Ascii.utf8(sentence))); // they name zones
        field(reply, "activity", safety.activity());
        reply.bulk("nodes");
        reply.array(safety.nodes().size());
        for (Safety.NodeVerdict node : safety.nodes()) {
            reply.map(9);
            field(reply, "id", node.member().id().hex());
            field(reply, "address", node.member().address(usesTls));
            field(reply, "incarnation", Long.toString(node.incarnation()));
            reply.bulk("stopping");
            reply.integer(node.isStopping() ? 1 : 0);
            field(reply, "outage", node.outage());
            field(reply, "stop-refusal", node.stopRefusal());
            field(reply, "stop-warning", node.stopWarning());
            field(reply, "leave-refusal", node.leaveRefusal());
            DiskReport disk = node.disk();
            field(reply, "disk", disk == null ? null : disk.summary());
        }
    }

    private static void field(ReplyWriter reply, String name, @Nullable String text) {
        reply.bulk(name);
        reply.bulk(text == null ? "" : text);
    }

    /** CLUSTER LEAVE [node] [FORCE]. */
    void leave(Call call) {
        String name = nodeName(call);
        if (name != null && isUnknownVoter(name)) {
            stop(call, () -> check.removeVoter(name, isForced(call)));
        } else {
            Member node = find(name);
            stop(call, () -> check.leave(node, isForced(call)));
        }
    }

    /** Whether only the Raft groups know this node. */
    private boolean isUnknownVoter(String name) {
        return cluster.authority().absentVoters().contains(name)
                && cluster.known().stream().noneMatch(each -> each.id().hex().startsWith(name));
    }

    /** RONDO RESTART [node] [FORCE]. */
    void restart(Call call) {
        Member node = find(nodeName(call));
        stop(call, () -> check.restart(node, isForced(call)));
    }

    private static boolean isForced(Call call) {
        return Ascii.string(call.argument(call.count() - 1)).equalsIgnoreCase("force");
    }

    /** Returns null if the command names no node. */
    private static @Nullable String nodeName(Call call) {
        int names = call.count() - (isForced(call) ? 3 : 2);
        if (names > 1) {
            throw CommandException.syntax();
        }
        return names == 0 ? null : Ascii.string(call.argument(2));
    }

    private Member find(@Nullable String name) {
        return name == null ? cluster.self() : new MemberLookup(cluster).find(name);
    }

    private static void stop(Call call, Supplier<CompletableFuture<String>> action) {
        replyLater(call, action, (refusal, reply) -> {
            if (refusal.isEmpty()) {
                reply.ok();
            } else {
                reply.error("ERR " + refusal.replaceAll("\\s+", " "));
            }
        });
    }

    private static <T> void replyLater(
            Call call, Supplier<CompletableFuture<T>> work, BiConsumer<T, ReplyWriter> writer) {
        if (!call.mayWait()) {
            throw new CommandException("ERR This command asks other nodes, which a transaction can't wait for");
        }
        Connection connection = Client.of(call).connection();
        work.get().thenAccept(result -> connection.resume(reply -> writer.accept(result, reply)));
        connection.suspend();
    }
}
