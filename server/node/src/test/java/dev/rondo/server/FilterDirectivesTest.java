package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class FilterDirectivesTest {
    @Test
    void theDirectivesShapeFiltersThatAreCreatedWithoutOptions() {
        try (PlainNode node = PlainNode.shadowed()) {
            WireClient client = node.connect();
            client.call("CONFIG SET bf-error-rate 0.001 bf-initial-size 7 bf-expansion-factor 3".split(" "));
            client.call("BF.ADD", "b", "ant");
            assertEquals("0.001", client.call("BF.INFO", "b", "ERROR"));
            assertEquals(List.of(7L), client.call("BF.INFO", "b", "CAPACITY"));
            assertEquals(List.of(3L), client.call("BF.INFO", "b", "EXPANSION"));

            client.call("CONFIG SET cf-initial-size 48 cf-bucket-size 3 cf-max-iterations 5".split(" "));
            client.call("CONFIG SET cf-expansion-factor 4 cf-max-expansions 1".split(" "));
            client.call("CF.ADD", "c", "ant");
            assertEquals(
                    "bktsize:3 buckets:16 items:1 deletes:0 filters:1 max_iterations:5 expansion:4",
                    client.call("CF.DEBUG", "c"));
            assertEquals(new WireClient.Err("Maximum expansions reached"), client.call("CF.ADD", "c", "bee"));
        }
    }
}
