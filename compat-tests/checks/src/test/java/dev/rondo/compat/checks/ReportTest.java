package dev.rondo.compat.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.checks.Violation.What;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {
    @Test
    void theFirstLinesHaveTheViolationsAndTheirClues() {
        Verdict verdict = new Verdict();
        verdict.violation(Violation.ofCluster(What.NOT_WHOLE, "fault 1", "node 0 has ended\nits last output"));
        verdict.violation(Violation.ofCluster(What.WRONG_PROBE, "fault 1", "node 1 serves nobody"));
        verdict.violation(Violation.ofCluster(What.WRONG_PROBE, "fault 1", "node 2 serves nobody"));
        verdict.violation(Violation.ofCluster(What.NOT_SERVED, "all", "5 keys can't be read"));
        verdict.violation(Violation.ofCluster(What.HARDLY_TESTED, "all", "0 rounds"));
        verdict.addClues(List.of("node 1: all threads are idle"));
        Story story = new Story(Form.SHARDED, Mode.RAFT, 3);
        Settings settings = Settings.builder(7, Form.SHARDED, Mode.RAFT).build();

        Report report = new Report(
                settings, 3, 9000, new History(story, story.faults), List.of(), verdict, new Probes(List.of()));

        assertEquals(
                List.of(
                        "seed 7, sharded, mode raft, 3 nodes, 9 s",
                        "VIOLATION NOT WHOLE after fault 1: node 0 has ended",
                        "VIOLATION WRONG PROBE after fault 1, first of 2: node 1 serves nobody",
                        "VIOLATION NOT SERVED after all: 5 keys can't be read",
                        "node 1: all threads are idle"),
                report.toString().lines().limit(5).toList());
    }
}
