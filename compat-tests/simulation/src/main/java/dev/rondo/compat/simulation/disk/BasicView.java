package dev.rondo.compat.simulation.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The only attributes that a simulated file has. Its one time is the number of its last change, as milliseconds. */
record BasicView(SimulatedProvider provider, Path path) implements BasicFileAttributeView {
    static final String NAME = "basic";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public BasicFileAttributes readAttributes() throws IOException {
        Inode inode = provider.find(path);
        FileTime modified = FileTime.fromMillis(inode.modifiedMs());
        return new Attributes(inode.number(), inode instanceof Directory, inode.length(), modified);
    }

    @Override
    public void setTimes(@Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
            throws IOException {
        Inode inode = provider.find(path);
        if (modified != null) {
            inode.modifiedAt(modified.toMillis());
        }
    }

    /** Reads attributes by their names, as in "basic:size,isDirectory" or "*". */
    Map<String, Object> read(String attributes) throws IOException {
        List<String> names = List.of(withoutView(attributes).split(","));
        Map<String, Object> values = byName(readAttributes());
        if (!names.contains("*")) {
            if (!values.keySet().containsAll(names)) {
                throw new IllegalArgumentException("'" + attributes + "' not recognized");
            }
            values.keySet().retainAll(names);
        }
        return values;
    }

    void set(String attribute, Object value) throws IOException {
        if (!withoutView(attribute).equals("lastModifiedTime")) {
            throw new IllegalArgumentException("'" + attribute + "' not recognized");
        }
        setTimes((FileTime) value, null, null);
    }

    private static String withoutView(String attributes) {
        int colon = attributes.indexOf(':');
        if (colon >= 0 && !attributes.startsWith(NAME + ":")) {
            throw new UnsupportedOperationException("View '" + attributes.substring(0, colon) + "' not available");
        }
        return attributes.substring(colon + 1);
    }

    private static Map<String, Object> byName(BasicFileAttributes attributes) {
        Map<String, Object> values = new TreeMap<>();
        values.put("creationTime", attributes.creationTime());
        values.put("fileKey", attributes.fileKey());
        values.put("isDirectory", attributes.isDirectory());
        values.put("isOther", attributes.isOther());
        values.put("isRegularFile", attributes.isRegularFile());
        values.put("isSymbolicLink", attributes.isSymbolicLink());
        values.put("lastAccessTime", attributes.lastAccessTime());
        values.put("lastModifiedTime", attributes.lastModifiedTime());
        values.put("size", attributes.size());
        return values;
    }

    private record Attributes(Object fileKey, boolean isDirectory, long size, FileTime lastModifiedTime)
            implements BasicFileAttributes {
        @Override
        public FileTime lastAccessTime() {
            return lastModifiedTime;
        }

        @Override
        public FileTime creationTime() {
            return lastModifiedTime;
        }

        @Override
        public boolean isRegularFile() {
            return !isDirectory;
        }

        @Override
        public boolean isSymbolicLink() {
            return false;
        }

        @Override
        public boolean isOther() {
            return false;
        }
    }
}
