package dev.rondo.membership.security;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A random secret in the user's home folder, as in Erlang. It stands for the user on systems without {@link
 * SocketOwners}. The first node creates it. Any number of threads and processes may ask at once.
 */
final class Cookie {
    static final String FILE = ".rondo-cookie";

    private static final Logger LOG = LoggerFactory.getLogger(Cookie.class);
    private static final int BYTES = 32;
    private static final Set<PosixFilePermission> ACCESS_OF_OTHERS = PosixFilePermissions.fromString("---rwxrwx");
    private static final Set<PosixFilePermission> WRITES_OF_OTHERS = PosixFilePermissions.fromString("----w--w-");

    /** For a user who can keep no file. Nodes inside one JVM, such as those of a test, still form a cluster. */
    private static final String OF_THIS_PROCESS = random();

    private Cookie() {}

    /**
     * Reads the cookie of the user of this process, or creates it.
     *
     * @throws IOException with a sentence for the user, if somebody else could know it
     */
    static String in(Path home) throws IOException {
        return in(home, thisUser());
    }

    static String in(Path home, UserPrincipal user) throws IOException {
        Path file = home.resolve(FILE);
        if (!Files.exists(file, NOFOLLOW_LINKS) && !create(home, file)) {
            LOG.info("{} can't be created, so only nodes of this process can join without cluster-secret", file);
            return OF_THIS_PROCESS;
        }
        check(!allows(home, WRITES_OF_OTHERS), file, "is in a folder that other users can change");
        check(Files.isRegularFile(file, NOFOLLOW_LINKS), file, "is no plain file");
        check(Files.getOwner(file).equals(user), file, "belongs to another user");
        check(!allows(file, ACCESS_OF_OTHERS), file, "is open to other users");
        check(Files.size(file) == 2 * BYTES, file, "is damaged");
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    /** The file appears with its content, and only the first process can give it its name. */
    private static boolean create(Path home, Path file) {
        try {
            if (allows(home, WRITES_OF_OTHERS)) {
                return false;
            }
            Path fresh = Files.createTempFile(home, FILE, null); // only its owner can read it
            try {
                Files.writeString(fresh, random());
                Files.createLink(file, fresh);
            } finally {
                Files.delete(fresh);
            }
            return true;
        } catch (FileAlreadyExistsException e) {
            return true;
        } catch (IOException e) {
            LOG.debug("no cookie can be created", e);
            return false;
        }
    }

    /** The property user.name would not do: it can be set at will, and a user need not have a name. */
    private static UserPrincipal thisUser() throws IOException {
        Path probe = Files.createTempFile("rondo", null);
        try {
            return Files.getOwner(probe);
        } finally {
            Files.delete(probe);
        }
    }

    /** False on Windows, where the access list of a home folder keeps others out. */
    private static boolean allows(Path path, Set<PosixFilePermission> any) throws IOException {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                && !Collections.disjoint(Files.getPosixFilePermissions(path), any);
    }

    private static void check(boolean isGood, Path file, String flaw) throws IOException {
        if (!isGood) {
            throw new IOException("the cookie " + file + " " + flaw + ", so it would not keep other users out of the"
                    + " cluster; delete it and restart all nodes, or give them the same cluster-secret");
        }
    }

    private static String random() {
        byte[] bytes = new byte[BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
