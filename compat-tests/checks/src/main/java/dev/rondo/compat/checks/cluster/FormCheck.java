package dev.rondo.compat.checks.cluster;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The questions that each {@link Form} answers in its own way. {@link ClusterView} describes them. Thread-safe. */
sealed interface FormCheck permits SingleCheck, ShardCheck, GroupCheck {
    /** Returns why the cluster is not whole, or null if it is. */
    @Nullable String flaw();

    List<List<Integer>> owners();

    Holdings holdingsOf(int place, int timeoutMs);

    @Nullable String differenceOfCopies(Duration patience);
}
