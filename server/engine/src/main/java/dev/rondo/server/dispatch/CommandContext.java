package dev.rondo.server.dispatch;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.keyspace.SlotLocks;

/**
 * What one thread needs to run commands. Each {@link Dispatcher} and each {@link ScriptRunner} has its own instance.
 *
 * @param locks the slots of the present request
 */
record CommandContext(
        Node node,
        Call call,
        Execution execution,
        Admission admission,
        KeyWaits waits,
        SlotLocks locks,
        TransactionRunner transactions) {

    /** @param ledger records what the replies must wait for; null if they never wait in this commit mode */
    static CommandContext of(Node node, CommandStats.Shard stats, CommitLedger ledger, KeyWaits.LateAnswer lateAnswer) {

        boolean isCluster = node.ownership().isCluster();
        Call call = new Call(node.databases(), ledger, stats, node.runtime().newRandom(), node.events(), isCluster);
        call.access(node.access());
        Execution execution = new Execution(node, call);
        Admission admission = new Admission(node, execution);
        KeyWaits waits = new KeyWaits(lateAnswer, node, call, admission, ledger);
        SlotLocks locks = new SlotLocks();
        TransactionRunner transactions = new TransactionRunner(node, call, execution, admission, waits, locks);
        return new CommandContext(node, call, execution, admission, waits, locks, transactions);
    }
}
