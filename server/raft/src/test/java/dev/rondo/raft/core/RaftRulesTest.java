package dev.rondo.raft.core;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule has a schedule that only a group with this rule survives. */
class RaftRulesTest {

    @ParameterizedTest
    @EnumSource
    void allRulesTogetherAreSafe(Rule rule) {
        RuleSchedules.play(rule, Schedule.intact());
    }

    @ParameterizedTest
    @EnumSource
    void theAbsenceOfARuleIsNoticed(Rule rule) {
        assertFails(() -> RuleSchedules.play(rule, Schedule.without(rule)));
    }

    @ParameterizedTest
    @EnumSource
    void aCarefulCallerIsSafe(Mistake mistake) {
        play(mistake, Schedule.intact());
    }

    @ParameterizedTest
    @EnumSource
    void theMistakeOfACallerIsNoticed(Mistake mistake) {
        assertFails(() -> play(mistake, Schedule.with(mistake)));
    }

    private static void play(Mistake mistake, Schedule group) {
        switch (mistake) {
            case NO_FSYNC -> RuleSchedules.followerForgetsAnEntry(group);
            case SAME_IDENTITY_WITHOUT_DISK -> RuleSchedules.nodeReturnsWithoutDisk(group);
            case SAME_IDENTITY_AFTER_LEAVING -> RuleSchedules.votesOfFormerMembers(group);
            case CHECKPOINT_BEFORE_LOG -> RuleSchedules.checkpointBeforeAnOldTail(group);
        }
    }

    /** Either a check fails, or the group itself notices that a committed entry would change. */
    private static void assertFails(Runnable schedule) {
        Throwable failure = assertThrows(Throwable.class, schedule::run);
        if (!(failure instanceof AssertionError) && !(failure instanceof IllegalStateException)) {
            fail("the schedule itself is broken", failure);
        }
        if (Boolean.getBoolean("rondo.trace")) {
            System.out.println(failure.getMessage());
        }
    }
}
