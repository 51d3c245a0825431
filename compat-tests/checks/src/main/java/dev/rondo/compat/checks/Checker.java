package dev.rondo.compat.checks;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.checks.Violation.What;
import dev.rondo.compat.checks.cluster.KeyCopies;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.promise.Excuses;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares the data on the nodes with the replies that the clients received. Runs while no operation is in progress and
 * the cluster is whole. A lost write is a violation unless a fault excuses it. Each lost write counts once. For one
 * thread.
 */
final class Checker {
    private final History history;
    private final Excuses excuses;
    private final Verdict verdict;
    private final long startNs;
    private final Set<String> diverged = new HashSet<>();
    private final Set<String> blamed = new HashSet<>();
    /** The last fault before the current check. */
    private @Nullable Fault fault;

    /** Checks what this history says about the cluster, and adds the results to the verdict. */
    Checker(History history, Excuses excuses, Verdict verdict) {
        this.history = history;
        this.excuses = excuses;
        this.verdict = verdict;
        this.startNs = history.nowNs();
    }

    /**
     * Checks everything.
     *
     * @param copies returns the value of each key on all its owners, the primary first
     */
    void check(Function<List<String>, Map<String, List<Reply>>> copies) {
        verdict.checks++;
        List<Fault> faults = history.faults.all();
        fault = faults.isEmpty() ? null : faults.getLast();
        // These come first, because they know better when a loss was noticed.
        for (Suspicion each = history.suspicions.poll(); each != null; each = history.suspicions.poll()) {
            judge(each);
        }
        List<KeyLog> logs = new ArrayList<>();
        List<String> keys = new ArrayList<>();
        for (KeyLog log : history.logs()) {
            if (log.size() > 0) {
                logs.add(log);
                keys.addAll(log.keys);
            }
        }
        verdict.keysCompared = keys.size();
        Map<String, List<Reply>> held = copies.apply(keys);
        for (KeyLog log : logs) {
            checkCopies(log, held);
            Reply value = held.getOrDefault(log.key(), List.of(Reply.error("not read")))
                    .get(0);
            if (value.isError()) {
                continue; // reported by checkCopies
            }
            switch (log.kind) {
                case APPENDS -> checkTokens(log, value);
                case TRANSACTIONS -> {
                    Reply other = requireNonNull(held.get(log.keys.get(1))).get(0);
                    if (value.equals(other)) {
                        log.equalNs = history.nowNs();
                    } else {
                        torn(log, history.nowNs(), log.key() + " is " + end(value) + " but the other " + end(other));
                    }
                    checkTokens(log, value);
                }
                case REGISTER, RESTING -> checkRegister(log, value);
                case COUNTER -> checkCounter(log, value);
            }
        }
    }

    private void checkCopies(KeyLog log, Map<String, List<Reply>> held) {
        for (String key : log.keys) {
            List<Reply> values = requireNonNull(held.get(key));
            if (!KeyCopies.agree(values) && diverged.add(key)) {
                tell(
                        What.DIVERGED,
                        log,
                        null,
                        "the owners of " + key + " hold "
                                + values.stream().map(Checker::end).toList());
            }
        }
    }

    // ---- tokens ----

    private void checkTokens(KeyLog log, Reply value) {
        Map<Long, Integer> position = new HashMap<>();
        int index = 0;
        if (!value.isNil()) {
            for (String token : value.asText().split(";")) {
                if (position.put(Long.valueOf(token), index++) != null) {
                    blame(log, What.DOUBLED_APPEND, token + " is in " + log.key() + " twice: " + end(value));
                }
            }
        }
        Map<Long, Integer> newestOf = new HashMap<>();
        for (Op op : log.ops()) {
            Integer at = position.remove(op.number);
            if (at == null) {
                if (op.isAcknowledged()) {
                    lost(log, op, history.nowNs(), "is missing in the value " + end(value));
                }
            } else if (op.status == Op.Status.REFUSED) {
                blame(log, What.REFUSED_BUT_DONE, "the append of " + op.number + " to " + log.key());
            } else if (op.isAcknowledged()) {
                Integer before = newestOf.put(op.number % PlainClient.MAX_CLIENTS, at);
                if (before != null && before > at) {
                    blame(log, What.OUT_OF_ORDER, op.number + " stands before what its client appended earlier");
                }
            }
        }
        if (!position.isEmpty()) {
            blame(log, What.WRITTEN_BY_NOBODY, position.keySet() + " in " + log.key());
        }
    }

    // ---- registers and counters ----

    private void checkRegister(KeyLog log, Reply value) {
        Op shown = value.isNil() ? log.lastDeletion() : log.find(value.asLong());
        if (shown == null && !value.isNil()) {
            blame(log, What.WRITTEN_BY_NOBODY, log.key() + " holds " + value);
            return;
        }
        if (shown != null && shown.status == Op.Status.REFUSED) {
            blame(log, What.REFUSED_BUT_DONE, "the write of " + shown.number + " to " + log.key());
            return;
        }
        for (Op op : log.overwriting(value.isNil() ? null : value.asLong())) {
            lost(log, op, history.nowNs(), "is missing, the value is " + value);
        }
    }

    private void checkCounter(KeyLog log, Reply value) {
        long shown = value.isNil() ? 0 : value.asLong();
        long nowNs = history.nowNs();
        for (Op op : shown < log.counted ? log.countedBeyond(shown) : List.<Op>of()) {
            lost(log, op, nowNs, "is missing, the counter is " + shown + " after " + log.counted);
        }
        if (shown > log.counted + log.uncertain && !hadTwoPrimaries(log, log.countedNs, nowNs)) {
            blame(log, What.DOUBLED_INCREMENT, log.key() + " is " + shown + " after " + log.counted);
        }
        log.uncertain = Math.max(0, log.uncertain - Math.max(0, shown - log.counted));
        log.counted = shown;
        log.countedNs = nowNs;
    }

    // ---- verdicts ----

    private void lost(KeyLog log, Op op, long noticedNs, String words) {
        if (op.lost) {
            return;
        }
        op.lost = true;
        Fault excuse = excuse(log, op, noticedNs);
        verdict.losses.add(new Verdict.Loss(op.endNs, op.node, fault, excuse));
        if (excuse == null) {
            What what = op.deletes ? What.RETURNED : What.LOST;
            tell(
                    what,
                    log,
                    op,
                    (op.deletes ? "deletion " : "write ") + op.number + " of " + log.key() + ", acknowledged by node "
                            + op.node + " at " + seconds(op.endNs) + ", " + words + nearest(op));
        }
    }

    private void torn(KeyLog log, long noticedNs, String words) {
        long sinceNs = Math.max(log.equalNs, log.ops().get(0).startNs);
        if (!excuses.allowsTearing(log.request(Request.UNKNOWN_NODE, sinceNs, noticedNs), noticedNs)) {
            blame(log, What.TORN_TRANSACTION, words);
        }
    }

    private void judge(Suspicion suspicion) {
        KeyLog log = suspicion.log();
        Request read = suspicion.read();
        String words = log.key() + " at node " + read.node() + " at " + seconds(read.toNs()) + ": " + suspicion.words();
        switch (suspicion.what()) {
            case LOST -> suspicion.ops().forEach(op -> lost(log, op, read.toNs(), suspicion.words()));
            case STALE -> {
                boolean mayBeLost = suspicion.ops().stream().allMatch(op -> excuse(log, op, read.toNs()) != null);
                tellUnless(mayBeLost || excuses.allowsOldData(read), log, What.STALE_READ, words);
            }
            case BACK_IN_TIME -> tellUnless(mayGoBack(suspicion), log, What.BACK_IN_TIME, words);
            case DOUBLED ->
                tellUnless(hadTwoPrimaries(log, suspicion.knownNs(), read.toNs()), log, What.DOUBLED_INCREMENT, words);
            case TORN -> torn(log, read.toNs(), words);
            case PHANTOM -> blame(log, What.WRITTEN_BY_NOBODY, words);
        }
    }

    /** The first read saw a write that was undone, or the node has lost a part of its copy, or has changed sides. */
    private boolean mayGoBack(Suspicion suspicion) {
        KeyLog log = suspicion.log();
        long firstNs = suspicion.knownNs();
        long secondNs = suspicion.read().toNs();
        for (Op op : suspicion.ops()) {
            // A missing value may also come from a later deletion, and an unanswered write may have run at any time.
            Request write = op.isAcknowledged() && (!op.deletes || log.kind == KeyLog.Kind.RESTING)
                    ? log.request(op.node, op.startNs, op.endNs)
                    : log.request(Request.UNKNOWN_NODE, op.startNs, secondNs);
            if (excuses.allowsUndoing(write, secondNs)) {
                return true;
            }
        }
        return excuses.allowsSetback(suspicion.read().node(), firstNs, secondNs)
                || hadTwoPrimaries(log, firstNs, secondNs);
    }

    private boolean hadTwoPrimaries(KeyLog log, long fromNs, long toNs) {
        return excuses.allowsOldData(log.request(Request.UNKNOWN_NODE, fromNs, toNs));
    }

    private void tellUnless(boolean explained, KeyLog log, What what, String words) {
        if (explained) {
            verdict.excusedReads++;
        } else {
            blame(log, what, words);
        }
    }

    /** Reports at most one violation of each kind for each key. */
    private void blame(KeyLog log, What what, String words) {
        if (blamed.add(what + log.key())) {
            tell(what, log, null, words);
        }
    }

    private void tell(What what, KeyLog log, @Nullable Op op, String words) {
        double sinceFaultMs = op == null || fault == null ? 0 : (op.endNs - fault.beginNs()) / 1e6;
        verdict.violation(
                new Violation(what, history.faults.last(), log, op, sinceFaultMs, "[" + now() + "] " + words));
    }

    private @Nullable Fault excuse(KeyLog log, Op op, long noticedNs) {
        return excuses.forLoss(log.request(op.node, op.startNs, op.endNs), log.kind.isRegister(), noticedNs);
    }

    private String nearest(Op op) {
        return history.faults.all().stream()
                .min(Comparator.comparingLong(fault -> Math.abs(fault.beginNs() - op.endNs)))
                .map(each -> {
                    long afterMs = Math.round((op.endNs - each.beginNs()) / 1e6);
                    return "; " + Math.abs(afterMs) + " ms " + (afterMs < 0 ? "before" : "after") + " the begin of "
                            + each;
                })
                .orElse("");
    }

    private String now() {
        return seconds(history.nowNs());
    }

    private String seconds(long atNs) {
        return String.format(Locale.ROOT, "%.3f s", (atNs - startNs) / 1e9);
    }

    private static String end(Reply value) {
        String text = value.toString();
        return text.length() <= 60 ? text : text.substring(0, 6) + "..." + text.substring(text.length() - 50);
    }
}
