package dev.rondo.compat.testkit;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the folder that contains the launcher, from the place of these classes. */
public final class RepositoryRoot {
    private RepositoryRoot() {}

    public static Path find() {
        Path start = Path.of(URI.create(RepositoryRoot.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve("rondo")) && Files.exists(folder.resolve("server/pom.xml"))) {
                return folder;
            }
        }
        throw new IllegalStateException("no Rondo repository around " + start);
    }
}
