package dev.rondo.raft.wal;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.wal.WalFolder.WalFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The first {@link #BYTES} bytes of a segment. It is on disk before anything else is written to the file.
 *
 * @param identity the same in all segments of a WAL
 * @param start the WAL position of the first byte of the file
 * @param salt a random number that the checksums of the file's frames include. So the remains of a deleted file are
 *     never taken for frames, nor are bytes that a client has sent
 */
record SegmentHeader(Identity identity, long start, long salt) {
    static final int BYTES = 512;

    private static final int VERSION = 1;

    /** All versions begin with this text, their number and a line break, like the other files of a node. */
    private static final String LABEL_PREFIX = "#rondo-format wal ";

    private static final Pattern LABEL = Pattern.compile(LABEL_PREFIX + "(\\d{1,9})\n");
    private static final int CHECKSUM_OFFSET = BYTES - Integer.BYTES;

    /**
     * To whom a WAL belongs.
     *
     * @param cluster the cluster's id
     * @param member the node, with the incarnation of this WAL
     */
    record Identity(String cluster, MemberId member) {
        private static final int MAX_CLUSTER_BYTES = 256;

        Identity {
            if (cluster.getBytes(StandardCharsets.UTF_8).length > MAX_CLUSTER_BYTES) {
                throw new IllegalArgumentException("a cluster's id has at most " + MAX_CLUSTER_BYTES + " bytes");
            }
        }
    }

    byte[] toBytes() {
        ByteWriter out = new ByteWriter();
        byte[] label = (LABEL_PREFIX + VERSION + "\n").getBytes(StandardCharsets.US_ASCII);
        out.write(label, 0, label.length);
        out.writeLong(start);
        out.writeLong(salt);
        RaftCodec.writeMember(out, identity.member);
        byte[] cluster = identity.cluster.getBytes(StandardCharsets.UTF_8);
        out.writeVarint(cluster.length);
        out.write(cluster, 0, cluster.length);
        byte[] padding = new byte[CHECKSUM_OFFSET - out.size()];
        out.write(padding, 0, padding.length);
        out.writeInt(checksum(out.array()));
        return out.toArray();
    }

    /**
     * Reads the header of a file, and returns null if the file has no whole one.
     *
     * @throws IOException if the header has another version
     */
    static @Nullable SegmentHeader read(WalFolder folder, WalFile file) throws IOException {
        byte[] bytes = new byte[(int) Math.min(BYTES, file.size())];
        file.read(0, bytes, 0, bytes.length);
        Matcher label = LABEL.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
        if (!label.lookingAt()) {
            return null;
        }
        if (Integer.parseInt(label.group(1)) != VERSION) {
            throw new IOException(folder + " has format version " + label.group(1)
                    + ", but this release reads only version " + VERSION + "; start the release that wrote it");
        }
        if (bytes.length < BYTES || new ByteReader(bytes, CHECKSUM_OFFSET, BYTES).readInt() != checksum(bytes)) {
            return null;
        }
        ByteReader in = new ByteReader(bytes, label.end(), BYTES);
        long start = in.readLong();
        long salt = in.readLong();
        MemberId member = RaftCodec.readMember(in);
        String cluster =
                StandardCharsets.UTF_8.decode(in.readBytes(in.readCount(1))).toString();
        return new SegmentHeader(new Identity(cluster, member), start, salt);
    }

    private static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, CHECKSUM_OFFSET);
        return (int) checksum.getValue();
    }
}
