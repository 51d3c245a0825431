package dev.rondo.server.rdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringBytes;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModulePartsTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 5000, 400_000})
    void aStringThatChangesIsWrittenInSmallPartsAsItWas(int length) throws RdbFormatException {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        ChunkedString string = new ChunkedString();
        string.append(StringBytes.of(bytes), ChunkPool.NONE);
        RdbWriter out = new RdbWriter();
        ModuleParts parts = new ModuleParts(
                new ModuleId("test-type", 0),
                fields -> {
                    fields.writeString(string);
                    fields.writeLong(7);
                },
                out);
        string.write(0, StringBytes.of(new byte[length]));
        for (boolean hasMore = true; hasMore; ) {
            int before = out.size();
            hasMore = parts.writeNext();
            assertTrue(out.size() - before <= ChunkPool.LARGE_CHUNK_BYTES);
        }

        ModuleReader in = new ModuleReader(new RdbReader(out.array(), 0, out.size()));
        assertArrayEquals(bytes, in.readChunks().toByteArray());
        assertEquals(7, in.readLong());
        in.end();
    }
}
