package dev.rondo.server.config;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.file.FileErrors;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/**
 * The folder at which the relative paths of {@code include} and {@code dir} start while the configuration is read.
 * Redis changes its working directory at each {@code dir}. A JVM can't, so this class follows the lines instead.
 *
 * <p>The author of a line may have meant the folder in which the process was started. If files are there, the line is
 * refused: the node must not start without a password or without its data. Used by one thread.
 */
final class WorkingFolder {
    /** Every folder that a node has used has this file. */
    private static final String MARK_OF_NODE = "rondo.lock";

    private final Path start;
    private Path current;

    /** @param start the working directory of the process */
    WorkingFolder(Path start) {
        this.start = start;
        this.current = start;
    }

    /** Follows the line {@code dir} of a file. Returns the new folder. */
    Path change(String dir) throws ConfigException {
        Path next = current.resolve(dir);
        Path other = start.resolve(dir);
        if (Files.exists(other.resolve(MARK_OF_NODE)) && !isAmong(other, List.of(next))) {
            throw new ConfigException("the path starts at the dir before it, and so means " + shown(next) + ", but "
                    + shown(other) + " is the folder of a node; give an absolute path");
        }
        current = next;
        return current;
    }

    /** Follows the option {@code --dir}, which replaces the lines of the file. Returns the new folder. */
    Path replace(String dir) {
        current = start.resolve(dir);
        return current;
    }

    /** The files of an {@code include}, in the order of their paths. Only a pattern can have none. */
    List<Path> included(String path) throws ConfigException {
        List<Path> files = find(current, path);
        if (!current.resolve(path).equals(start.resolve(path))) {
            for (Path other : find(start, path)) {
                if (Files.exists(other) && !isAmong(other, files)) {
                    throw new ConfigException("the path starts at dir, and so means " + shown(current.resolve(path))
                            + ", but there is also " + shown(other) + "; give an absolute path");
                }
            }
        }
        return files;
    }

    private static Path shown(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private static boolean isAmong(Path file, List<Path> others) throws ConfigException {
        try {
            for (Path other : others) {
                if (Files.exists(other) && Files.isSameFile(file, other)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /** As glob(3), which Redis calls: each part of the path may be a pattern. */
    private static List<Path> find(Path folder, String path) throws ConfigException {
        if (!isPattern(path)) {
            return List.of(folder.resolve(path));
        }
        Path pattern = folder.getFileSystem().getPath(path);
        List<Path> found = List.of(pattern.isAbsolute() ? pattern.getRoot() : folder);
        for (Path part : pattern) {
            List<Path> next = new ArrayList<>();
            for (Path each : found) {
                next.addAll(isPattern(part.toString()) ? matching(each, part.toString()) : List.of(each.resolve(part)));
            }
            found = next;
        }
        return found.stream()
                .filter(file -> !Files.isDirectory(file) && !isMissing(file))
                .sorted()
                .toList();
    }

    /** A file that this user may not look at is not missing. Reading it tells what is wrong. */
    private static boolean isMissing(Path file) {
        return Files.notExists(file, LinkOption.NOFOLLOW_LINKS)
                || file.getParent() != null && Files.isRegularFile(file.getParent());
    }

    private static boolean isPattern(String path) {
        return path.chars().anyMatch(c -> "*?[".indexOf(c) >= 0);
    }

    /** Unlike Java's patterns, those of glob(3) have no braces, know "[^a]", and match no dot at the beginning. */
    private static List<Path> matching(Path folder, String pattern) throws ConfigException {
        String refusal = "a pattern can have *, ? and lists such as [a-z]";
        if (pattern.contains("[:")) {
            throw new ConfigException(refusal);
        }
        String glob = pattern.replaceAll("(?<!\\\\)[{}]", "\\\\$0").replace("[^", "[!");
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, glob)) {
            for (Path entry : entries) {
                if (pattern.startsWith(".")
                        || !String.valueOf(entry.getFileName()).startsWith(".")) {
                    found.add(entry);
                }
            }
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        } catch (IOException e) {
            throw unreadable(folder, e);
        } catch (DirectoryIteratorException e) {
            throw unreadable(folder, requireNonNull(e.getCause()));
        } catch (PatternSyntaxException e) {
            throw new ConfigException(refusal);
        }
        return found;
    }

    private static ConfigException unreadable(Path path, IOException e) {
        return new ConfigException(shown(path) + " can't be read: " + FileErrors.reason(e));
    }
}
