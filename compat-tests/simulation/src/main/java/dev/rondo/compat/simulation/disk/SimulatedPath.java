package dev.rondo.compat.simulation.disk;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Unix path with the working directory "/". Paths with the same text are equal, also between mounts. The empty path
 * has no names inside this class, but shows one empty name, as the contract of {@link Path} demands.
 */
final class SimulatedPath implements Path {
    private final SimulatedFileSystem mount;
    private final boolean isAbsolute;
    private final List<String> names;
    private final String text;

    private SimulatedPath(SimulatedFileSystem mount, boolean isAbsolute, List<String> names) {
        this.mount = mount;
        this.isAbsolute = isAbsolute;
        this.names = List.copyOf(names);
        this.text = (isAbsolute ? "/" : "") + String.join("/", names);
    }

    static SimulatedPath parse(SimulatedFileSystem mount, String text) {
        if (text.indexOf('\0') >= 0) {
            throw new InvalidPathException(text, "Nul character not allowed");
        }
        List<String> names = new ArrayList<>(Arrays.asList(text.split("/")));
        names.removeIf(String::isEmpty);
        return new SimulatedPath(mount, text.startsWith("/"), names);
    }

    static SimulatedPath from(Path path) {
        if (path instanceof SimulatedPath simulated) {
            return simulated;
        }
        throw new ProviderMismatchException(path + " is not on a simulated disk");
    }

    List<String> names() {
        return names;
    }

    private SimulatedPath with(boolean absolute, List<String> newNames) {
        return new SimulatedPath(mount, absolute, newNames);
    }

    @Override
    public FileSystem getFileSystem() {
        return mount;
    }

    @Override
    public boolean isAbsolute() {
        return isAbsolute;
    }

    @Override
    public @Nullable Path getRoot() {
        return isAbsolute ? with(true, List.of()) : null;
    }

    @Override
    public @Nullable Path getFileName() {
        return getNameCount() == 0 ? null : getName(getNameCount() - 1);
    }

    @Override
    public @Nullable Path getParent() {
        boolean hasParent = names.size() > (isAbsolute ? 0 : 1);
        return hasParent ? with(isAbsolute, names.subList(0, names.size() - 1)) : null;
    }

    @Override
    public int getNameCount() {
        return text.isEmpty() ? 1 : names.size();
    }

    @Override
    public Path getName(int index) {
        return subpath(index, index + 1);
    }

    @Override
    public Path subpath(int from, int to) {
        if (from < 0 || from >= to || to > getNameCount()) {
            throw new IllegalArgumentException("'" + text + "' has no names from " + from + " to " + to);
        }
        return text.isEmpty() ? this : with(false, names.subList(from, to));
    }

    @Override
    public boolean startsWith(Path other) {
        if (!(other instanceof SimulatedPath start) || start.isAbsolute != isAbsolute) {
            return false;
        }
        return start.text.isEmpty() ? text.isEmpty() : commonNames(start) == start.names.size();
    }

    @Override
    public boolean endsWith(Path other) {
        if (!(other instanceof SimulatedPath end)) {
            return false;
        }
        if (end.isAbsolute || end.text.isEmpty()) {
            return equals(end);
        }
        int from = names.size() - end.names.size();
        return from >= 0 && names.subList(from, names.size()).equals(end.names);
    }

    private int commonNames(SimulatedPath other) {
        int count = 0;
        while (count < Math.min(names.size(), other.names.size())
                && names.get(count).equals(other.names.get(count))) {
            count++;
        }
        return count;
    }

    @Override
    public SimulatedPath normalize() {
        Deque<String> kept = new ArrayDeque<>();
        for (String name : names) {
            boolean goesUp = name.equals("..");
            if (goesUp && !kept.isEmpty() && !kept.getLast().equals("..")) {
                kept.removeLast();
            } else if (goesUp ? !isAbsolute : !name.equals(".")) {
                kept.add(name);
            }
        }
        return with(isAbsolute, List.copyOf(kept));
    }

    @Override
    public Path resolve(Path other) {
        SimulatedPath child = from(other);
        if (child.isAbsolute) {
            return with(true, child.names);
        }
        List<String> joined = new ArrayList<>(names);
        joined.addAll(child.names);
        return with(isAbsolute, joined);
    }

    @Override
    public Path relativize(Path other) {
        if (from(other).isAbsolute != isAbsolute) {
            throw new IllegalArgumentException("only one of '" + text + "' and '" + other + "' is absolute");
        }
        if (text.isEmpty()) {
            return other;
        }
        SimulatedPath base = normalize();
        SimulatedPath goal = from(other).normalize();
        int common = base.commonNames(goal);
        if (base.names.lastIndexOf("..") >= common) {
            throw new IllegalArgumentException("no relative path leads from '" + text + "' to '" + other + "'");
        }
        List<String> way = new ArrayList<>(Collections.nCopies(base.names.size() - common, ".."));
        way.addAll(goal.names.subList(common, goal.names.size()));
        return with(false, way);
    }

    @Override
    public Path toAbsolutePath() {
        return isAbsolute ? this : with(true, names);
    }

    @Override
    public Path toRealPath(LinkOption... options) throws IOException {
        mount.provider().resolve(this);
        return toAbsolutePath().normalize();
    }

    @Override
    public URI toUri() {
        try {
            return new URI(SimulatedProvider.SCHEME, null, toAbsolutePath().toString(), null);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public File toFile() {
        throw new UnsupportedOperationException("java.io can't reach " + text + " on a simulated disk");
    }

    @Override
    public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
        throw new ProviderMismatchException("a simulated disk can't be watched");
    }

    @Override
    public int compareTo(Path other) {
        return text.compareTo(((SimulatedPath) other).text);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SimulatedPath path && text.equals(path.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
