package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.raft.MemberId;
import dev.rondo.server.rdb.FileFormat;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdentitiesTest {
    private static final MemberId FIRST = new MemberId(7, Long.MAX_VALUE);

    @TempDir
    Path folder;

    private Identities open() throws IOException {
        return new Identities(folder.resolve("departures"), FIRST, true);
    }

    @Test
    void eachDepartureFromAGroupGivesANewIdentityThere() throws IOException {
        Identities identities = open();
        identities.leave(5);
        identities.leave(5);
        identities.leave(63);
        for (Identities each : new Identities[] {identities, open()}) {
            assertEquals(FIRST, each.in(0));
            assertEquals(new MemberId(7, Long.MIN_VALUE + 1), each.in(5));
            assertEquals(FIRST.after(1), each.in(63));
            assertEquals(2, each.departures().get(5));
        }
    }

    @Test
    void aDamagedFileIsAnError() throws IOException {
        open().leave(1);
        Path file = folder.resolve("departures");
        String whole = Ascii.string(FileFormat.RAFT_DEPARTURES.read(file));
        for (String damaged : new String[] {"", "x" + whole.substring(1), whole.substring(4)}) {
            Files.write(file, FileFormat.RAFT_DEPARTURES.withLabel(Ascii.bytes(damaged)));
            IOException failure = assertThrows(IOException.class, this::open);
            assertTrue(failure.getMessage().contains("is damaged"));
        }
    }

    @Test
    void aNodeWithGroupsNeedsTheFile() throws IOException {
        Path file = folder.resolve("departures");
        assertThrows(IOException.class, () -> new Identities(file, FIRST, false));
        open();
        assertEquals(FIRST, new Identities(file, FIRST, false).in(0));
    }
}
