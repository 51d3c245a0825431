package dev.rondo.server.persistence.aof;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AofRewritesTest {
    @ParameterizedTest
    @CsvSource({"0, 10", "1, 20", "5, 320", "9, 3600", "1000000, 3600"})
    void rewritesThatFailAreTriedLessAndLessOften(int failures, long seconds) {
        assertEquals(seconds, TimeUnit.NANOSECONDS.toSeconds(AofRewrites.pauseNs(failures)));
    }
}
