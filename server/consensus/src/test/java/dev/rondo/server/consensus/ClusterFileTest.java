package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterFileTest {
    private static final String ID = "0123456789abcdef0123456789abcdef01234567";

    @TempDir
    Path parent;

    private ClusterFile open() throws IOException {
        return new ClusterFile(parent.resolve("raft"));
    }

    @Test
    void aNewNodeBelongsToNoCluster() throws IOException {
        assertNull(open().cluster());
        assertNull(open().founders());
    }

    @Test
    void theFounderKeepsTheFirstMembers() throws IOException {
        ClusterFile file = open();
        file.found(new SplittableRandom());
        assertEquals(ID.length(), file.cluster().length());
        assertEquals(List.of(), file.founders());
        assertEquals(file.cluster(), open().cluster());
        assertEquals(List.of(), open().founders());

        List<MemberId> members = List.of(new MemberId(1, Long.MIN_VALUE), new MemberId(-2, 0));
        file.choose(members);
        assertEquals(members, file.founders());
        assertEquals(file.cluster(), open().cluster());
        assertEquals(members, open().founders());
    }

    @Test
    void eachClusterHasAnotherId() throws IOException {
        ClusterFile file = open();
        file.found(new SplittableRandom());
        String first = file.cluster();
        file.found(new SplittableRandom());
        assertNotEquals(first, file.cluster());
    }

    @Test
    void otherNodesKeepOnlyTheId() throws IOException {
        open().join(ID);
        assertEquals(ID, open().cluster());
        assertNull(open().founders());
    }

    @Test
    void aWriteThatACrashHasInterruptedIsNoHarm() throws IOException {
        open().join(ID);
        Files.writeString(parent.resolve("raft").resolve("cluster.tmp"), "012");
        assertEquals(ID, open().cluster());
        open().found(new SplittableRandom());
        assertNotEquals(ID, open().cluster());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "\n",
                "0123\n",
                ID,
                ID + "\nfounders",
                ID + "\nfounders 1 2 3\n",
                ID + "\nfounders 1 2x\n",
                ID + "\nfounders 1 99999999999999999999\n",
                ID + "\nfounders 1 23", // the last digits may be missing
                ID + "\nmembers 1 2\n",
                ID + "\nfounders 1 2\nmore\n"
            })
    void aDamagedFileIsRefused(String content) throws IOException {
        Path file = Files.createDirectories(parent.resolve("raft")).resolve("cluster");
        Files.writeString(file, "#rondo-format raft-cluster 1\n" + content);
        String message = assertThrows(IOException.class, this::open).getMessage();
        assertTrue(message.startsWith(file + " is damaged"), message);
    }
}
