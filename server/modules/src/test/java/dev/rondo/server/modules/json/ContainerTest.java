package dev.rondo.server.modules.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The trees against plain lists. */
class ContainerTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private static List<Object> values(Container container) {
        return IntStream.range(0, container.size()).mapToObj(container::get).toList();
    }

    @Test
    void anArrayActsAsAListAndOldVersionsStay() {
        List<Object> model = new ArrayList<>();
        JsonArray array = JsonArray.EMPTY;
        for (int step = 0; step < 300; step++) {
            JsonArray old = array;
            List<Object> oldModel = List.copyOf(model);
            int from = random.nextInt(model.size() + 1);
            int count = random.nextInt(1 << random.nextInt(12));
            if (random.nextBoolean()) {
                List<Long> more = random.longs(count).boxed().toList();
                model.addAll(from, more);
                array = array.inserted(from, more);
            } else if (from < model.size()) {
                int to = Math.min(model.size(), from + count);
                model.set(from / 2, true);
                model.subList(from, to).clear();
                array = array.with(from / 2, true).without(from, to);
            }
            assertEquals(model, values(array));
            assertEquals(oldModel, values(old));
            assertEquals(1, array.depth());
        }
        assertEquals(
                JsonArray.EMPTY.footprintBytes(), array.without(0, array.size()).footprintBytes());
    }

    @Test
    void anObjectFindsItsMembersWhileItGrowsAndShrinks() {
        List<Object> model = new ArrayList<>();
        JsonObject object = JsonObject.EMPTY;
        for (int step = 0; step < 6000; step++) {
            Long number = random.nextLong(600);
            int position = model.indexOf(number);
            assertEquals(position, object.find(Ascii.decimal(number)));
            if (position >= 0) {
                assertEquals(number, object.get(position));
                Collections.swap(model, position, model.size() - 1);
                model.removeLast();
                object = object.without(position, Budget.ofMemory(bytes -> {}));
            } else if (step < 3000) {
                model.add(number);
                object = object.with(Ascii.decimal(number), number);
            }
        }
        assertEquals(model, values(object));
    }

    @Test
    void aRepeatedNameKeepsItsPositionInALargeObject() {
        List<Object> members = new ArrayList<>();
        for (long i = 0; i < 200; i++) {
            members.addAll(List.of(Ascii.decimal(i % 2), i));
        }
        assertEquals(List.of(198L, 199L), values(JsonObject.of(members)));
    }
}
