package dev.rondo.server.cluster.raft;

import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.scripting.FunctionLibraries;
import dev.rondo.server.scripting.LibraryAnnouncement;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Keeps the function libraries of a node on disk, with their versions. The nodes tell each other about changes, so each
 * has all libraries. The content begins with a checksum of the rest. Thread-safe.
 */
final class LibraryFile {
    private final Path file;
    private List<LibraryAnnouncement> written = List.of();

    LibraryFile(Path file) {
        this.file = file;
    }

    /** Adds the changes that are newer than those in the file, and returns when they are on disk. */
    synchronized void add(List<LibraryAnnouncement> changes) throws IOException {
        List<LibraryAnnouncement> all = new ArrayList<>(written);
        all.addAll(changes);
        all.sort(LibraryAnnouncement.LATEST_FIRST);
        Set<String> names = new HashSet<>();
        List<LibraryAnnouncement> latest = new ArrayList<>();
        int deletions = 0;
        for (LibraryAnnouncement each : all) {
            if (names.add(each.name()) && (!each.isDeletion() || ++deletions <= FunctionLibraries.MAX_DELETIONS)) {
                latest.add(each);
            }
        }
        Collections.reverse(latest);
        if (!latest.equals(written)) {
            SecretFile.replace(file, FileFormat.RAFT_LIBRARIES.withLabel(encode(latest)));
            written = List.copyOf(latest);
        }
    }

    /** Returns the libraries; none if there is no file. */
    synchronized List<LibraryAnnouncement> read() throws IOException {
        if (Files.exists(file)) {
            byte[] bytes = FileFormat.RAFT_LIBRARIES.read(file);
            try {
                written = decode(bytes);
            } catch (IOException e) {
                throw new IOException(file + " is damaged; delete it to get the functions from the other nodes", e);
            }
        }
        return written;
    }

    /** The content of a file with these libraries. */
    static byte[] encode(List<LibraryAnnouncement> libraries) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(libraries.size());
            for (LibraryAnnouncement each : libraries) {
                out.writeUTF(each.name());
                out.writeLong(each.version());
                out.writeInt(each.code().length);
                out.write(each.code());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] content = bytes.toByteArray();
        ByteBuffer whole = ByteBuffer.allocate(Long.BYTES + content.length);
        return whole.putLong(checksum(content)).put(content).array();
    }

    /** The reverse of {@link #encode}. */
    static List<LibraryAnnouncement> decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        if (in.readLong() != checksum(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length))) {
            throw new IOException("function libraries have a wrong checksum");
        }
        List<LibraryAnnouncement> libraries = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            libraries.add(new LibraryAnnouncement(in.readUTF(), in.readLong(), in.readNBytes(in.readInt()), true));
        }
        return libraries;
    }

    private static long checksum(byte[] content) {
        CRC32C sum = new CRC32C();
        sum.update(content);
        return sum.getValue();
    }
}
