package dev.rondo.server.backup.store;

import dev.rondo.server.jvm.Sha256;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The table of contents of a backup. It is written last, so a backup without it is incomplete. It proves that every
 * slot is in exactly one file. Its last line is the checksum of the other lines.
 *
 * @param time when the backup began. Each slot is from this moment or a later one
 */
public record BackupManifest(Instant time, List<Part> parts, List<SupplementFile> supplements) {
    public static final String FILE = "manifest";

    private static final String LABEL = "#rondo-format backup ";
    private static final int VERSION = 1;
    private static final int MAX_BYTES = 4 << 20;
    private static final Pattern WHOLE =
            Pattern.compile("(?s)(" + LABEL + VERSION + "\ntime (\\S+)\n(.*\n))sha256 (\\w+)\n");
    private static final Pattern PART =
            Pattern.compile("file (part-\\d+\\.rdb) bytes (\\d{1,18}) keys (\\d{1,18}) sha256 (\\w+) slots (\\S+)");
    private static final Pattern SUPPLEMENT = Pattern.compile("file (\\S+) bytes (\\d{1,9}) sha256 (\\w+)");

    /** One RDB file. */
    public record Part(String file, long bytes, long keys, String sha256, BitSet slots) {}

    /** The file of one supplement. */
    public record SupplementFile(Supplement kind, int bytes, String sha256) {
        public static SupplementFile of(Supplement kind, byte[] contents) {
            return new SupplementFile(kind, contents.length, HexFormat.of().formatHex(Sha256.of(contents)));
        }
    }

    public BackupManifest {
        supplements = List.copyOf(supplements);
        parts = List.copyOf(parts);
        BitSet missing = SlotRanges.all();
        parts.forEach(part -> missing.andNot(part.slots));
        if (!missing.isEmpty()
                || parts.stream().mapToInt(part -> part.slots.cardinality()).sum() != KeySlot.SLOTS) {
            throw new IllegalArgumentException("not every slot is in exactly one file");
        }
    }

    public Optional<SupplementFile> find(Supplement kind) {
        return supplements.stream().filter(each -> each.kind == kind).findAny();
    }

    public boolean has(Supplement kind) {
        return find(kind).isPresent();
    }

    public long keys() {
        return parts.stream().mapToLong(Part::keys).sum();
    }

    public long bytes() {
        return parts.stream().mapToLong(Part::bytes).sum();
    }

    public byte[] encode() {
        StringBuilder text = new StringBuilder(LABEL + VERSION + "\ntime " + time + "\n");
        for (Part part : parts) {
            text.append("file %s bytes %s keys %s sha256 %s slots %s\n"
                    .formatted(part.file, part.bytes, part.keys, part.sha256, SlotRanges.format(part.slots)));
        }
        for (SupplementFile each : supplements) {
            text.append("file %s bytes %s sha256 %s\n".formatted(each.kind.file(), each.bytes, each.sha256));
        }
        return Ascii.bytes(text + "sha256 " + checksum(text.toString()) + "\n");
    }

    /** Reads a manifest. The message of a failure begins with {@code shownName}. */
    static BackupManifest read(InputStream in, String shownName) throws IOException {
        String text = Ascii.string(in.readNBytes(MAX_BYTES));
        Matcher label = Pattern.compile(LABEL + "(\\d{1,9})\n").matcher(text);
        if (label.lookingAt() && Integer.parseInt(label.group(1)) != VERSION) {
            throw new IOException(
                    shownName + " has format version " + label.group(1) + "; use the release that wrote it");
        }
        try {
            return parse(text);
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            throw new IOException(shownName + " is damaged: " + e.getMessage(), e);
        }
    }

    private static BackupManifest parse(String text) throws IOException {
        Matcher whole = WHOLE.matcher(text);
        if (!whole.matches() || !checksum(whole.group(1)).equals(whole.group(4))) {
            throw new IOException("wrong checksum");
        }
        List<Part> parts = new ArrayList<>();
        List<SupplementFile> supplements = new ArrayList<>();
        for (String line : whole.group(3).lines().toList()) {
            Matcher supplement = SUPPLEMENT.matcher(line);
            if (supplement.matches()) {
                Supplement kind = Supplement.ofFile(supplement.group(1))
                        .orElseThrow(() -> new IOException("it names a file that this release does not know"));
                supplements.add(new SupplementFile(kind, Integer.parseInt(supplement.group(2)), supplement.group(3)));
                continue;
            }
            Matcher part = PART.matcher(line);
            if (!part.matches()) {
                throw new IOException("a line does not describe a file");
            }
            if (parts.size() == KeySlot.SLOTS) {
                throw new IOException("it has more files than there are slots");
            }
            parts.add(new Part(
                    part.group(1),
                    Long.parseLong(part.group(2)),
                    Long.parseLong(part.group(3)),
                    part.group(4),
                    SlotRanges.parse(part.group(5))));
        }
        return new BackupManifest(Instant.parse(whole.group(2)), parts, supplements);
    }

    private static String checksum(String text) {
        return HexFormat.of().formatHex(Sha256.of(Ascii.bytes(text)));
    }
}
