package dev.rondo.compat.checks.scenario;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction after WATCH. If a watched key has changed, the transaction must not write, whatever its reply is.
 * Otherwise it may still be aborted, but its reply must be true.
 *
 * @param watches what the connection sent first
 * @param changes the writes of a rival, after all replies to {@code watches} and before the transaction
 * @param transaction MULTI, SET of a new key, and EXEC
 */
record WatchRound(List<Exchange> watches, List<Exchange> changes, List<Exchange> transaction) implements Round {
    @Override
    public List<Exchange> exchanges() {
        return Stream.of(watches, changes, transaction).flatMap(List::stream).toList();
    }

    @Override
    public List<String> keys() {
        return Stream.concat(Stream.of(transaction.get(1)), changes.stream())
                .map(set -> set.word(1))
                .toList();
    }

    @Override
    public List<String> finalRead() {
        return List.of("GET " + keys().get(0));
    }

    @Override
    public boolean isConclusive() {
        return hasWatchedKeyChanged() && transaction.get(2).isAcknowledged();
    }

    @Override
    public @Nullable Flaw judge(List<Exchange> outcome) {
        if (transaction.get(0).isRefused()) {
            return null; // Without MULTI, the SET is a command of its own.
        }
        Exchange exec = transaction.get(2);
        boolean isWritten = !outcome.get(0).result().isNil();
        boolean isCommitted = exec.isAcknowledged() && !exec.result().isNil();
        if (isWritten && !isCommitted && !exec.isUnknown()) {
            return new Flaw(Guarantee.PROTOCOL, "an aborted transaction has written");
        }
        if (isCommitted && !isWritten) {
            return new Flaw(Guarantee.DURABILITY, "an acknowledged transaction is lost");
        }
        if (isWritten && hasWatchedKeyChanged()) {
            return new Flaw(Guarantee.CURRENT_READS, "a transaction has written although a watched key had changed");
        }
        return null;
    }

    private boolean hasWatchedKeyChanged() {
        List<String> watched = watches.stream()
                .filter(Exchange::isAcknowledged)
                .flatMap(watch -> Stream.of(watch.command().split(" ")).skip(1))
                .toList();
        return changes.stream().anyMatch(change -> change.isAcknowledged() && watched.contains(change.word(1)));
    }
}
