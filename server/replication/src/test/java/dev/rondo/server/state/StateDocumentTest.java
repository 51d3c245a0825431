package dev.rondo.server.state;

import static dev.rondo.server.state.StateKind.SCRIPT;
import static dev.rondo.server.state.StateKind.USER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateDocumentTest {
    private static StateDocument with(
            StateDocument document, StateKind kind, String name, long version, @Nullable String text) {
        return document.with(kind, Map.of(name, StateEntry.ofText(version, text)));
    }

    @Test
    void aDeletedUserStaysDeletedWhenItsDeletionIsForgotten() {
        StateDocument old = with(with(StateDocument.EMPTY, USER, "alice", 1, "on"), USER, "bob", 2, "on");
        Map<String, StateEntry> deletions = new HashMap<>();
        for (int i = 0; i < StateDocument.MAX_DELETIONS; i++) {
            deletions.put("guest" + i, StateEntry.of(10L + i, null));
        }
        StateDocument current = with(old, USER, "alice", 3, null).with(USER, deletions);
        assertNull(current.get(USER, "alice"));
        assertNotNull(current.get(USER, "bob"));

        StateDocument cutOff = old.with(
                USER, Map.of("alice", new StateEntry(List.of(1L, 9999L), 1, ByteString.copyFromUtf8("on +get"))));
        assertEquals(current, current.merge(cutOff));
        assertEquals(current, cutOff.merge(current));
    }

    @Test
    void theOldestScriptsMakeRoomAndFlushedOnesDoNotReturn() {
        StateDocument full = StateDocument.EMPTY;
        for (int i = 1; i <= 6; i++) {
            full = with(full, SCRIPT, "s" + i, i, "x".repeat(1 << 20));
        }
        assertEquals(Set.of("s4", "s5", "s6"), full.entries(SCRIPT).keySet());
        StateDocument flushed = full.cleared(SCRIPT, 0); // with a clock that is behind
        flushed = with(flushed, SCRIPT, "s5", flushed.nextVersion(SCRIPT, 0), "again");
        assertEquals(Set.of("s5"), full.merge(flushed).entries(SCRIPT).keySet());
    }

    @Test
    void theFileIsForItsOwnerAloneAndDamageIsNoticed(@TempDir Path folder) throws IOException {
        StateFile stored =
                new StateFile(with(StateDocument.EMPTY, USER, "\u00ff", -5, ""), Map.of("a", "b"), Map.of("c", "d"));
        stored.write(folder);
        assertEquals(stored, StateFile.read(folder));
        Path file = folder.resolve(StateFile.NAME);
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        byte[] whole = Files.readAllBytes(file);
        for (int length = 0; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertTrue(assertThrows(IOException.class, () -> StateFile.read(folder))
                    .getMessage()
                    .contains("is damaged"));
        }
    }
}
