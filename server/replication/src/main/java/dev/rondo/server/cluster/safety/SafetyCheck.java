package dev.rondo.server.cluster.safety;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.DirectMessages;
import dev.rondo.server.cluster.proto.SafetyProtos.Reply;
import dev.rondo.server.cluster.proto.SafetyProtos.Request;
import dev.rondo.server.cluster.proto.SafetyProtos.SafetyMessage;
import dev.rondo.server.cluster.proto.SafetyProtos.Status.Intent;
import dev.rondo.server.cluster.routing.ReplicaSet;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all nodes for their reports, and judges them. A request to stop goes to the {@link StopPermission} of its node.
 * Works only when asked. Thread-safe; no method blocks.
 */
public final class SafetyCheck {
    private static final Logger log = LoggerFactory.getLogger(SafetyCheck.class);
    private static final long REPORT_TIMEOUT_MS = 2000;
    /** Callers within this time share a survey, so they can't keep the cluster busy. */
    private static final long SURVEY_DELAY_MS = 200;

    private static final long SURVEY_TIMEOUT_MS = 8000;
    private static final long STOP_TIMEOUT_MS = 15_000;

    record Result(Survey survey, Safety safety) {}

    private final NodeRuntime runtime;
    private final ClusterService cluster;
    private final Surveyor surveyor;
    private final LocalNode local;
    private final PeerRequests peers;
    private final ScheduledExecutorService thread;

    private final StopPermission permission;
    private final AtomicReference<@Nullable CompletableFuture<Result>> nextSurvey = new AtomicReference<>();

    /** Begins to answer other nodes. */
    public SafetyCheck(ClusterService cluster, Surveyor surveyor, LocalNode local) {
        this.runtime = cluster.runtime();
        this.cluster = cluster;
        this.surveyor = surveyor;
        this.local = local;
        this.thread = runtime.newScheduler("safety-check"); // its thread ends by itself
        this.permission = new StopPermission(runtime, cluster::self, local, this::survey, thread);
        this.peers = new PeerRequests(cluster, this::answer);
        cluster.directMessages().receive(DirectMessages.Topic.SAFETY_CHECK, SafetyMessage.parser(), peers::received);
    }

    public Member self() {
        return cluster.self();
    }

    // ---- the answer ----

    /** Judges reports that are all made after this call. The result never fails: a failure counts as not safe. */
    public CompletableFuture<Safety> check() {
        if (cluster.table().epoch() == 0) {
            return CompletableFuture.completedFuture(unknown("The node has not joined its cluster yet."));
        }
        return survey().thenApply(Result::safety).exceptionally(failure -> unknown(failed(failure)));
    }

    private static String failed(Throwable failure) {
        return "The check has failed: " + failure.getCause() + ".";
    }

    private Safety unknown(String why) {
        return new Safety(
                List.of(new Safety.Finding(Safety.Risk.UNSERVED, why)),
                List.of(Safety.NodeVerdict.withoutReport(self(), why, why, why)),
                why);
    }

    private CompletableFuture<Result> survey() {
        CompletableFuture<Result> fresh = new CompletableFuture<>();
        CompletableFuture<Result> scheduled = nextSurvey.compareAndExchange(null, fresh);
        if (scheduled != null) {
            return scheduled;
        }
        thread.schedule(() -> runSurvey(fresh), SURVEY_DELAY_MS, TimeUnit.MILLISECONDS);
        return runtime.orTimeout(fresh, TimeUnit.MILLISECONDS.toNanos(SURVEY_TIMEOUT_MS));
    }

    private void runSurvey(CompletableFuture<Result> result) {
        nextSurvey.set(null);
        try {
            Survey survey = collect();
            result.complete(new Result(survey, SafetyRules.judge(survey)));
        } catch (RuntimeException e) {
            log.warn("The safety check has failed", e);
            result.completeExceptionally(e);
        }
    }

    private Survey collect() {
        Map<NodeId, CompletableFuture<Reply>> replies = new HashMap<>();
        for (Member member : cluster.reachable()) {
            replies.put(member.id(), peers.ask(member.id(), request(Request.Kind.REPORT, false), REPORT_TIMEOUT_MS));
        }
        Map<NodeId, NodeReport> reports = new HashMap<>();
        replies.forEach((node, reply) -> {
            try {
                reports.put(node, NodeReport.fromProto(runtime.join(reply).getStatus()));
            } catch (CompletionException | IOException e) {
                log.debug("Node {} has not reported", node, e);
            }
        });
        List<Member> members = cluster.known().stream()
                .sorted(Comparator.comparing(Member::host).thenComparingInt(Member::mainPort))
                .toList();
        reports.keySet().retainAll(members.stream().map(Member::id).toList());
        return surveyor.survey(members, reports, cluster.table());
    }

    private static Request request(Request.Kind kind, boolean isForced) {
        return Request.newBuilder().setKind(kind).setForced(isForced).build();
    }

    // ---- this node's report ----

    private CompletableFuture<Reply> answer(Request request) {
        return switch (request.getKind()) {
            case REPORT ->
                report().thenApply(report ->
                        Reply.newBuilder().setStatus(report.toProto()).build());
            case LEAVE, RESTART -> permission.stop(request).thenApply(SafetyCheck::refusal);
            case UNRECOGNIZED -> CompletableFuture.completedFuture(refusal("The node does not know this request."));
        };
    }

    private static Reply refusal(String sentence) {
        return Reply.newBuilder().setRefusal(sentence).build();
    }

    private CompletableFuture<NodeReport> report() {
        return surveyor.slotReport().thenApply(this::report);
    }

    private NodeReport report(@Nullable SlotReport slotReport) {
        Intent intent = permission.intent();
        List<ReplicaSet> served = cluster.authority().replicaSets();
        return new NodeReport(
                self().incarnation(), intent, Objects.requireNonNullElse(local.outage(), ""), served, slotReport);
    }

    // ---- stops ----

    /** Has a node stop and start again. The result is the refusal, or empty if the node has begun. It never fails. */
    public CompletableFuture<String> restart(Member node, boolean isForced) {
        if (!isReachable(node)) {
            return CompletableFuture.completedFuture(unreachable(node.address()));
        }
        return askToStop(node, request(Request.Kind.RESTART, isForced));
    }

    /** Like {@link #restart}, for a node that leaves for good. It may be down already. */
    public CompletableFuture<String> leave(Member node, boolean isForced) {
        if (isReachable(node)) {
            return askToStop(node, request(Request.Kind.LEAVE, isForced));
        }
        return remove(node.address(), node.id(), isForced);
    }

    /** Like {@link #leave}, for an absent voter that only the Raft groups know, by the first digits of its id. */
    public CompletableFuture<String> removeVoter(String voter, boolean isForced) {
        String unknownDigits = "0".repeat(self().id().hex().length() - voter.length());
        return remove(voter, new NodeId(voter + unknownDigits), isForced);
    }

    private CompletableFuture<String> remove(String name, NodeId node, boolean isForced) {
        return survey().thenApplyAsync(
                        result -> {
                            String refusal =
                                    isForced ? null : new SafetyRules(result.survey()).removalRefusal(name, node);
                            return refusal != null ? refusal : dismiss(node) ? "" : unreachable(name);
                        },
                        thread)
                .exceptionally(SafetyCheck::failed);
    }

    /** Returns false if neither the membership nor a Raft group can act on it. */
    private boolean dismiss(NodeId node) {
        List<String> voters = cluster.authority().absentVoters().stream()
                .filter(node.hex()::startsWith)
                .toList();
        voters.forEach(cluster.authority()::removeVoter);
        return cluster.bus().dismiss(node) || !voters.isEmpty();
    }

    private boolean isReachable(Member node) {
        return cluster.reachable().stream().anyMatch(each -> each.id().equals(node.id()));
    }

    private static String unreachable(String name) {
        return "Node " + name + " can't be reached from here.";
    }

    private CompletableFuture<String> askToStop(Member node, Request request) {
        return peers.ask(node.id(), request, STOP_TIMEOUT_MS)
                .thenApply(Reply::getRefusal)
                .exceptionally(failure -> node.address() + " has not answered. It may stop nevertheless.");
    }
}
