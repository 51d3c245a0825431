package dev.rondo.membership.security;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps the other users of the machine out of a cluster that has no secret. */
@FunctionalInterface
public interface UserBarrier {

    /**
     * Returns a copy that accepts a node without a common secret only if it runs as the same system user.
     *
     * @throws IOException with a sentence for the user
     */
    ClusterSecurity protect(ClusterSecurity open) throws IOException;

    /** That of the operating system: {@link SocketOwners} on Linux, and a cookie file elsewhere. */
    static UserBarrier system() {
        return of(Path.of("/proc/self"), Path.of(System.getProperty("user.home")));
    }

    /** Like {@link #system}, with these folders of the process and of the user. Neither has to exist. */
    static UserBarrier of(Path process, Path home) {
        return open -> {
            Optional<SocketOwners> owners = SocketOwners.ofThisUser(process);
            return owners.isPresent() ? open.onlyFor(owners.get()) : open.withCookie(Cookie.in(home));
        };
    }
}
