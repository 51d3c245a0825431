package dev.rondo.server.types.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.Example;

class StreamNodesTest {
    private static final int RING = 8;

    @Example
    void removingKeepsTheOrderWhereverTheRingWraps() {
        for (int head = 0; head < RING; head++) {
            for (int count = 1; count <= RING; count++) {
                for (int index = 0; index < count; index++) {
                    StreamNodes nodes = emptyRing(head);
                    List<StreamNode> model = new ArrayList<>();
                    IntStream.range(0, count).forEach(i -> model.add(node(i)));
                    model.forEach(nodes::addLast);
                    nodes.remove(index);
                    model.remove(index);
                    assertEquals(model, content(nodes));
                }
            }
        }
    }

    private static StreamNodes emptyRing(int head) {
        StreamNodes nodes = new StreamNodes();
        IntStream.range(0, RING).forEach(i -> nodes.addLast(node(i)));
        IntStream.range(0, RING).forEach(i -> nodes.removeFirst());
        for (int i = 0; i < head; i++) {
            nodes.addLast(node(i));
            nodes.removeFirst();
        }
        return nodes;
    }

    private static StreamNode node(int number) {
        return new StreamNode(new StreamId(1, number), new byte[][] {{'f'}, {'v'}}, 0);
    }

    private static List<StreamNode> content(StreamNodes nodes) {
        return IntStream.range(0, nodes.count()).mapToObj(nodes::get).toList();
    }
}
