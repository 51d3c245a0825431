package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.MemberId;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberIdFileTest {
    private static final MemberId FIRST = new MemberId(7, Long.MAX_VALUE);

    @TempDir
    Path folder;

    private MemberIdFile open() throws IOException {
        return new MemberIdFile(folder.resolve("departures"), FIRST, true);
    }

    @Test
    void eachDepartureFromAGroupGivesANewIdentityThere() throws IOException {
        MemberIdFile identities = open();
        identities.leave(5);
        identities.leave(5);
        identities.leave(63);
        for (MemberIdFile each : new MemberIdFile[] {identities, open()}) {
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
        assertThrows(IOException.class, () -> new MemberIdFile(file, FIRST, false));
        open();
        assertEquals(FIRST, new MemberIdFile(file, FIRST, false).in(0));
    }
}
