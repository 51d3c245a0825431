package dev.rondo.server.dispatch;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.Guard;
import dev.rondo.server.client.Client;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.resp.ReplyWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where a script runs: a short one on the event loop of its client, any other one on a script thread of
 * {@link ScriptThreads}. One instance serves one event loop.
 */
final class ScriptStarter {
    private static final Logger log = LoggerFactory.getLogger(ScriptStarter.class);

    private final Node node;
    private final Execution execution;
    private final HeldReplies held;
    private @Nullable ScriptRunner runner; // for short scripts; null at first, and after it has left with a script

    ScriptStarter(Node node, Execution execution, HeldReplies held) {
        this.node = node;
        this.execution = execution;
        this.held = held;
    }

    /**
     * Runs a short script on this event loop. All other scripts, and those that can't run here now, go to a script
     * thread.
     */
    void start(ScriptRequest request, ReplyWriter reply) {
        int start = reply.size();
        runner = runner == null ? node.scripts().runners().take() : runner;
        if (runner == null) {
            sendToThread(request, reply);
            return;
        }
        switch (runner.serveInline(request, reply, execution.nowMs())) {
            case NOT_BEGUN -> sendToThread(request, reply);
            case DONE -> {
                request.client().request().received(request.spec(), execution.nowMs());
                if (!Guard.run(log, "The commits of a script are not known", this::adoptCommits)) {
                    reply.truncate(start);
                    request.client().connection().close(); // its replies could be wrong
                }
            }
            case NOT_NOW -> {}
            case NO_PERMIT -> {
                if (trySuspend(request, reply)) {
                    node.scripts().threads().sendBackLater(request);
                }
            }
            case MOVES -> {
                suspend(request);
                node.scripts().threads().proceed(runner, request);
                runner = null;
            }
        }
    }

    private void adoptCommits() {
        CommitLedger.PendingCommits commits = requireNonNull(runner).takeCommits();
        if (commits != null) {
            held.ledger().adopt(commits);
        }
    }

    private void sendToThread(ScriptRequest request, ReplyWriter reply) {
        if (trySuspend(request, reply)) {
            node.scripts().threads().submit(request); // the answer comes as a later task of this event loop
        }
    }

    /**
     * Suspends the client for a script thread. Returns false if other scripts take too long; the client then gets an
     * error.
     */
    private boolean trySuspend(ScriptRequest request, ReplyWriter reply) {
        String refusal = node.scripts().threads().refusal(request);
        if (refusal != null) {
            execution.reject(request.client(), request.spec(), reply, refusal);
            return false;
        }
        suspend(request);
        return true;
    }

    /** Suspends the client until another thread answers the request. */
    private void suspend(ScriptRequest request) {
        Client client = request.client();
        client.request().received(request.spec(), execution.nowMs());
        client.connection().suspend();
        client.connection().keepPushes(); // messages that the script publishes follow its reply
        client.request().entersScriptThread(request);
    }
}
