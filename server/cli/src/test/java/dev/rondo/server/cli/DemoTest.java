package dev.rondo.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which ports the demo takes. */
class DemoTest {
    @Test
    void itTakesThePortsOfTheReadme() throws IOException {
        assertEquals(List.of(7001, 7002, 7003), Demo.freePorts(port -> true));
    }

    @ParameterizedTest
    @ValueSource(ints = {7001, 8002, 17_003, 17_101, 17_202})
    void itAvoidsAPortInUse(int taken) throws IOException {
        assertEquals(List.of(7011, 7012, 7013), Demo.freePorts(port -> port != taken));
    }

    @Test
    void aRefusalSaysWhatToDo() {
        assertEquals(
                "no 3 free ports from 7001 to 7990; name others with --ports",
                refusal(() -> Demo.freePorts(port -> false)));
        assertEquals(
                "node 5002 can't have the port 15002; choose other --ports, or stop the program that has this port",
                refusal(() -> Demo.checked(List.of(5001, 5002, 5003), port -> port != 15_002)));
        assertEquals(
                "--ports: name 3 different ports from 1 to 55335",
                refusal(() -> Demo.checked(List.of(5001, 5002, 60_000), port -> true)));
    }

    private static String refusal(Executable choice) {
        return String.valueOf(assertThrows(IOException.class, choice).getMessage());
    }
}
