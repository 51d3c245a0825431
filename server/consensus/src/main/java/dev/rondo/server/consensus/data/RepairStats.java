package dev.rondo.server.consensus.data;

import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import java.util.List;
import java.util.function.ToLongFunction;

/** The figures on rollbacks, repairs and the scrub, summed over the groups of a node. Thread-safe. */
record RepairStats(List<GroupStateMachine> groups) {
    /** A field of INFO, and the metric with the same name after {@code rondo_}. */
    private record Figure(String name, boolean isCounter, String help, ToLongFunction<GroupStateMachine> value) {}

    private static final List<Figure> FIGURES = List.of(
            new Figure(
                    "raft_writes_rolled_back",
                    true,
                    "Writes that this node took back as a deposed primary",
                    GroupStateMachine::droppedRecords),
            new Figure(
                    "raft_keys_to_roll_back",
                    false,
                    "Keys that it must still fetch from the new primary",
                    group -> group.state().log().dirtyKeys().size()),
            new Figure(
                    "raft_checkpoints_loaded",
                    true,
                    "Times that this node loaded all keys of a group",
                    GroupStateMachine::loads),
            new Figure(
                    "raft_writes_not_replayed",
                    true,
                    "Writes of the log that failed here",
                    group -> group.state().suspects().failedRecords()),
            new Figure(
                    "raft_scrub_passes",
                    true,
                    "Comparisons of all keys of a group, as its primary",
                    group -> group.state().scrub().passes()),
            new Figure(
                    "raft_scrub_differences",
                    true,
                    "Keys that differed from the primary's",
                    group -> group.state().suspects().differences()),
            new Figure(
                    "raft_keys_to_repair",
                    false,
                    "Keys that may differ from the primary's",
                    group -> group.state().suspects().names().size()),
            new Figure(
                    "raft_keys_repaired",
                    true,
                    "Keys that a repair has replaced",
                    group -> group.state().suspects().repairedKeys()));

    private long sum(Figure figure) {
        return groups.stream().mapToLong(figure.value).sum();
    }

    void describe(InfoText text) {
        FIGURES.forEach(figure -> text.field(figure.name, sum(figure)));
    }

    void addTo(Metrics metrics) {
        for (Figure figure : FIGURES) {
            if (figure.isCounter) {
                metrics.counter("rondo_" + figure.name, figure.help, sum(figure));
            } else {
                metrics.gauge("rondo_" + figure.name, figure.help, sum(figure));
            }
        }
    }
}
