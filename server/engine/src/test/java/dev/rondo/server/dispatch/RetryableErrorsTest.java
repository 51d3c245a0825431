package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.Errors;
import dev.rondo.server.commit.CommitMode;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryableErrorsTest {
    @Test
    void aScriptIsRepeatedOnlyIfANodeHasRefusedIt() {
        for (String ofNode : List.of("MOVED 7 h:1", Errors.SLOT_NOT_SERVED, Errors.LOADING, CommitMode.LOG_FULL)) {
            assertTrue(RetryableErrors.isOfNode(ofNode, 7), ofNode);
        }
        for (String ofScript : List.of("MOVED 70 h:1", "CLUSTERDOWN soon", "TRYAGAIN later")) {
            assertTrue(RetryableErrors.isRefusal(ofScript), ofScript);
            assertFalse(RetryableErrors.isOfNode(ofScript, 7), ofScript);
        }
    }
}
