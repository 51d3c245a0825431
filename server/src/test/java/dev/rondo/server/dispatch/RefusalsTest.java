package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.Errors;
import dev.rondo.server.commit.CommitMode;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusalsTest {
    @Test
    void aScriptIsRepeatedOnlyIfANodeHasRefusedIt() {
        for (String ofNode : List.of("MOVED 7 h:1", Errors.SLOT_NOT_SERVED, Errors.LOADING, CommitMode.LOG_FULL)) {
            assertTrue(Refusals.isOfNode(ofNode, 7), ofNode);
        }
        for (String ofScript : List.of("MOVED 70 h:1", "CLUSTERDOWN soon", "TRYAGAIN later")) {
            assertTrue(Refusals.isRefusal(ofScript), ofScript);
            assertFalse(Refusals.isOfNode(ofScript, 7), ofScript);
        }
    }
}
