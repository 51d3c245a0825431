package dev.rondo.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
    @ParameterizedTest
    @CsvSource({"a:7, a", "10.0.0.1:7, 10.0.0.1", "[::1]:7, ::1", "::1:7, ::1", "fd00:::7, fd00::"})
    void bothFormsAreRead(String text, String host) {
        HostPort parsed = HostPort.parse(text);
        assertEquals(new HostPort(host, 7), parsed);
        assertEquals(parsed, HostPort.parse(parsed.withBrackets()));
        assertEquals(parsed, HostPort.parse(parsed.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", ":7", "a:", "a:0", "a:65536", "::1", "fd00::2", "[::1]", "[::1:7", "[]:7"})
    void anAddressNeedsAHostAndAPort(String text) {
        assertThrows(IllegalArgumentException.class, () -> HostPort.parse(text));
    }
}
