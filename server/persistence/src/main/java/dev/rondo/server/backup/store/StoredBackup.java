package dev.rondo.server.backup.store;

import dev.rondo.server.jvm.Sha256;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbValue;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A backup that has a manifest.
 *
 * @param folder its folder in the store
 */
public record StoredBackup(BackupStore store, String folder, BackupManifest manifest) {
    /** Many volumes have this folder, and only root can read it. */
    private static final String LOST_AND_FOUND = "lost+found/";

    /** Reads the manifest in a folder. */
    public static StoredBackup open(BackupStore store, String folder) throws IOException {
        String path = folder + BackupManifest.FILE;
        try (InputStream in = store.read(path)) {
            return new StoredBackup(store, folder, BackupManifest.read(in, store.locate(path)));
        } catch (NoSuchFileException e) {
            throw new IOException(store.locate(folder) + " is not a complete backup: it has no manifest", e);
        }
    }

    /**
     * The backups in the folders of a store, the oldest first.
     *
     * @param problems gets a sentence for each incomplete, damaged or unreadable backup
     */
    public static List<StoredBackup> list(BackupStore store, Consumer<String> problems) throws IOException {
        List<StoredBackup> all = new ArrayList<>();
        for (String name : store.list("")) {
            try {
                if (name.endsWith("/")
                        && !name.equals(LOST_AND_FOUND)
                        && store.list(name).stream().anyMatch(StoredBackup::showsBackup)) {
                    all.add(open(store, name));
                }
            } catch (IOException e) {
                problems.accept(String.valueOf(e.getMessage()));
            }
        }
        all.sort(Comparator.comparing(each -> each.manifest.time()));
        return all;
    }

    /** Whether only a backup has a file with this name. Other folders can have the names of supplements too. */
    private static boolean showsBackup(String name) {
        return finishedName(name).matches("part-\\d+\\.rdb|manifest");
    }

    /** Whether a backup has files with this name, finished or not. */
    static boolean isOwnFile(String name) {
        return showsBackup(name) || Supplement.ofFile(finishedName(name)).isPresent();
    }

    private static String finishedName(String name) {
        return name.replaceFirst("\\.\\d+\\.tmp$", "");
    }

    public String location() {
        return store.locate(folder);
    }

    /** Compares all files with the manifest, and decodes every key. */
    public void verify(RdbValue.Decoder types, Progress progress) throws IOException {
        for (BackupManifest.SupplementFile each : manifest.supplements()) {
            read(each.kind());
        }
        read(types, (key, value, expireAtMs) -> {}, progress);
    }

    /** Returns the contents of a supplement. Fails if the backup has none, or if it differs from the manifest. */
    public byte[] read(Supplement kind) throws IOException {
        BackupManifest.SupplementFile expected =
                manifest.find(kind).orElseThrow(() -> new IOException(location() + " has no " + kind.noun()));
        String path = folder + kind.file();
        try (InputStream in = store.read(path)) {
            byte[] contents = in.readNBytes(expected.bytes() + 1);
            if (!BackupManifest.SupplementFile.of(kind, contents).equals(expected)) {
                throw new IOException(store.locate(path) + " is damaged: it does not match the manifest");
            }
            return contents;
        } catch (NoSuchFileException e) {
            throw new IOException(store.locate(path) + " is missing", e);
        }
    }

    /**
     * Passes the libraries and all keys to a visitor, and compares each file with the manifest. The visitor can get
     * keys of a damaged file before this fails.
     */
    public void read(RdbValue.Decoder types, RdbFileReader.Visitor visitor, Progress progress) throws IOException {
        long total = manifest.keys();
        long done = 0;
        for (BackupManifest.Part part : manifest.parts()) {
            long before = done;
            boolean isFirst = part.equals(manifest.parts().get(0));
            read(part, types, new PartVisitor(part, isFirst, visitor, keys -> progress.advanced(before + keys, total)));
            done += part.keys();
        }
    }

    private void read(BackupManifest.Part part, RdbValue.Decoder types, PartVisitor visitor) throws IOException {
        String path = folder + part.file();
        MessageDigest digest = Sha256.newDigest();
        try (WatchedStream file = new WatchedStream(store.read(path))) {
            InputStream in = new DigestInputStream(file, digest);
            try {
                RdbFileReader.read(in, part.bytes(), types, visitor);
            } catch (RdbFormatException e) {
                if (file.failure != null) {
                    throw new IOException(store.locate(path) + " can't be read: " + file.failure.getMessage(), e);
                }
                throw e;
            }
            if (in.read() >= 0
                    || visitor.keys != part.keys()
                    || !HexFormat.of().formatHex(digest.digest()).equals(part.sha256())) {
                throw new RdbFormatException("it does not match the manifest");
            }
        } catch (NoSuchFileException e) {
            throw new IOException(store.locate(path) + " is missing", e);
        } catch (RdbFormatException e) {
            throw new IOException(store.locate(path) + " is damaged: " + e.getMessage(), e);
        }
    }

    /** Remembers a failure of the store. The reader of RDB files reports that in the same way as damage. */
    private static final class WatchedStream extends FilterInputStream {
        private @Nullable IOException failure;

        WatchedStream(InputStream file) {
            super(file);
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            try {
                return super.read(into, from, length);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        }
    }

    private static final class PartVisitor implements RdbFileReader.Visitor {
        private final BackupManifest.Part part;
        private final boolean isFirst;
        private final RdbFileReader.Visitor next;
        private final LongConsumer progress;
        private long keys;

        PartVisitor(BackupManifest.Part part, boolean isFirst, RdbFileReader.Visitor next, LongConsumer progress) {
            this.part = part;
            this.isFirst = isFirst;
            this.next = next;
            this.progress = progress;
        }

        @Override
        public void function(byte[] code) throws RdbFormatException {
            if (isFirst) { // each file has all libraries
                next.function(code);
            }
        }

        @Override
        public void database(int number) throws RdbFormatException {
            next.database(number);
        }

        @Override
        public void key(byte[] key, Object value, long expireAtMs) throws RdbFormatException {
            if (!part.slots().get(KeySlot.of(key))) {
                throw new RdbFormatException("a key belongs to the slots of another file");
            }
            next.key(key, value, expireAtMs);
            progress.accept(++keys);
        }
    }
}
