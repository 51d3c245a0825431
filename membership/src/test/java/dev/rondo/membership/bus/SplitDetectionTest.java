package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.bus.protocol.SplitDetection;
import org.jgroups.Address;
import org.jgroups.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SplitDetectionTest {
    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void differentViewsAreMergedUnlessTheViewChangesWhileTheyAreCompared(boolean viewChanges, int merges) {
        Address self = new UUID(0, 1);
        Address peer = new UUID(0, 2);
        SplitDetection here = new SplitDetection();
        SplitDetection there = new SplitDetection();
        try (LoneProtocol ours = new LoneProtocol(here, self);
                LoneProtocol theirs = new LoneProtocol(there, peer)) {
            ours.install(1, self);
            theirs.install(1, peer);
            theirs.onSend(message -> here.up(message.setSrc(peer)));
            ours.onSend(question -> {
                there.up(question.setSrc(self));
                if (viewChanges) {
                    ours.install(2, self, peer);
                }
            });

            there.sendInfo();
            here.checkInconsistencies();

            assertEquals(merges, here.getNumMergeEvents());
        }
    }
}
