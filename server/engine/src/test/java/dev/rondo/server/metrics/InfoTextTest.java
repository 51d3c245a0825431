package dev.rondo.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InfoTextTest {
    @ParameterizedTest
    @CsvSource({"0,2,0.00", "0.05,2,0.05", "9.996,2,10.00", "-0.25,3,-0.250", "123456789.01,6,123456789.010000"})
    void decimalsAreRoundedAndPadded(double value, int decimals, String text) {
        assertEquals(text, InfoText.decimal(value, decimals));
    }
}
