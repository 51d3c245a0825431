package dev.rondo.membership.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class CookieTest {

    @TempDir
    private Path home;

    private Path file() {
        return home.resolve(".rondo-cookie");
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(home)) {
            return all.toList();
        }
    }

    private void assertRefused(String flaw, Executable reading) {
        assertEquals(
                "the cookie " + file() + " " + flaw + ", so it would not keep other users out of the cluster;"
                        + " delete it and restart all nodes, or give them the same cluster-secret",
                assertThrows(IOException.class, reading).getMessage());
    }

    @Test
    void nodesThatStartAtOnceGetOneCookieThatOnlyTheirUserCanRead() throws Exception {
        CyclicBarrier start = new CyclicBarrier(8);
        Callable<String> node = () -> {
            start.await();
            return Cookie.in(home);
        };
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<String> cookie : threads.invokeAll(Collections.nCopies(8, node))) {
                assertEquals(Files.readString(file()), cookie.get());
            }
        }
        assertEquals(List.of(file()), files());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file())));
    }

    @Test
    void withoutAHomeOfItsOwnTheNodesOfOneProcessShareACookie() throws IOException {
        String cookie = Cookie.in(home.resolve("missing"));
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertEquals(cookie, Cookie.in(home));
        assertEquals(List.of(), files());

        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertNotEquals(cookie, Cookie.in(home));
    }

    @Test
    void aCookieThatOthersCanReadIsRefused() throws IOException {
        Cookie.in(home);
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r-----"));
        assertRefused("is open to other users", () -> Cookie.in(home));
    }

    @Test
    void aCookieThatOthersMayHavePlantedIsRefused() throws IOException {
        Cookie.in(home);
        UserPrincipal other =
                home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("54321");
        assertRefused("belongs to another user", () -> Cookie.in(home, other));

        Files.createSymbolicLink(file(), Files.move(file(), home.resolve("elsewhere")));
        assertRefused("is no plain file", () -> Cookie.in(home));

        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxrwx---"));
        assertRefused("is in a folder that other users can change", () -> Cookie.in(home));
    }

    @Test
    void anEmptiedCookieIsRefused() throws IOException {
        Cookie.in(home);
        Files.writeString(file(), "");
        assertRefused("is damaged", () -> Cookie.in(home));
    }
}
