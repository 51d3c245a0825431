package dev.rondo.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NodeIdTest {

    @Test
    void acceptsOnlyFortyLowerCaseHexCharacters() {
        assertEquals(
                40, new NodeId("0123456789abcdef0123456789abcdef01234567").hex().length());
        assertThrows(IllegalArgumentException.class, () -> new NodeId("0123"));
        assertThrows(IllegalArgumentException.class, () -> new NodeId("0123456789ABCDEF0123456789abcdef01234567"));
        assertThrows(IllegalArgumentException.class, () -> new NodeId("g123456789abcdef0123456789abcdef01234567"));
    }

    @Test
    void binaryFormIsTwentyBytesAndReadsBack() throws IOException {
        NodeId id = NodeId.random(new SplittableRandom(7));
        assertEquals(NodeId.SIZE_BYTES, id.toProto().size());
        assertEquals(id, NodeId.fromProto(id.toProto()));
    }
}
