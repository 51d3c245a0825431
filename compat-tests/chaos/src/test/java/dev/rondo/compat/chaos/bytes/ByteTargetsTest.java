package dev.rondo.compat.chaos.bytes;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every parser takes its examples, which include all inputs that ever failed, and many that are made of them. */
class ByteTargetsTest {
    private static final long MAX_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int MAX_INPUTS = 20_000;

    static List<ByteTarget> targets() {
        return new ByteTargets().all();
    }

    /** Mutations of an invalid example reach little code. Parsers that refuse nothing always pass. */
    @ParameterizedTest
    @MethodSource("targets")
    void acceptsAnExample(ByteTarget target) throws IOException {
        assertTrue(examples(target).stream().anyMatch(example -> accepts(target, example)));
    }

    /** These formats change most often, and each example is the only one of its kind. */
    @Test
    void acceptsAllExamplesOfTablesAndReports() throws IOException {
        ByteTarget mail = named("bus-control", targets());
        assertTrue(examples(mail).stream().allMatch(example -> accepts(mail, example)));
    }

    /** Otherwise a failure would depend on the input before it, and could not be repeated. */
    @Test
    void anInputDoesNotMeetTheKeysOfAnother() throws IOException {
        List<ByteTarget> targets = targets();
        named("commands", targets).take(Ascii.bytes("RPUSH k a"));
        ByteTarget json = named("json", targets);
        examples(json).forEach(json::take);
    }

    private static ByteTarget named(String name, List<ByteTarget> targets) {
        return targets.stream()
                .filter(target -> target.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static boolean accepts(ByteTarget target, byte[] input) {
        try {
            target.parser().take(input);
            return true;
        } catch (Exception refusal) {
            return false;
        }
    }

    private static List<byte[]> examples(ByteTarget target) throws IOException {
        return new Examples(Path.of("src/test/bytes")).inputs(target);
    }

    @ParameterizedTest
    @MethodSource("targets")
    void takesWhateverComes(ByteTarget target) throws IOException {
        List<byte[]> examples = examples(target);
        assertFalse(examples.isEmpty());
        examples.forEach(target::take);
        Mutations mutations = new Mutations(1, examples);
        long beganAtNs = System.nanoTime();
        for (int i = 0; i < MAX_INPUTS && System.nanoTime() - beganAtNs < MAX_NS; i++) {
            target.take(mutations.next());
        }
    }
}
