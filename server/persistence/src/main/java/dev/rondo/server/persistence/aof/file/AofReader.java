package dev.rondo.server.persistence.aof.file;

import dev.rondo.server.file.FileFormat;
import dev.rondo.server.resp.Ascii;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file of commands that {@link AofWriter} or redis-server has written. The commands of an {@link AofWriter} are
 * in blocks with a checksum, and a block is used only if its checksum is correct.
 *
 * <p>If the reader meets something unreadable, either the writer was stopped in the middle, or the file is damaged:
 *
 * <ul>
 *   <li>A block that is incomplete or has a wrong checksum was cut off. So was anything directly after a block that is
 *       neither a command nor a comment, such as zeros. A power failure leaves such ends, since the disk gets the
 *       pages of a file in any order. Complete commands in such a block are not used: their values may be wrong.
 *   <li>But if a later {@link BlockHeader} says that the place was already on disk when it was written, then the file
 *       is damaged.
 *   <li>Commands outside of blocks are from redis-server. The last one, or the last transaction, may be cut off by the
 *       end of the file. Anything else that is unreadable is damage, as in Redis. So is a block with a wrong checksum
 *       if commands follow it without a header: redis-server has continued the file after an incomplete block.
 * </ul>
 */
public final class AofReader {
    /** Receives the content of a file in its order. */
    public interface Consumer {
        /**
         * A single command, or all commands of a transaction.
         *
         * @throws IOException to stop; {@link #read} passes it on
         */
        void unit(List<AofCommand> commands) throws IOException;

        /** What a cluster node has noted before the next unit, or alone. */
        default void note(SlotAnnotation note) throws IOException {}
    }

    private static final int MAGIC_BYTES = 6;
    private static final int COPY_BYTES = 1 << 16;
    private static final int NONE = -1;
    private static final String LABEL = Ascii.string(FileFormat.AOF.label());

    private final Path path;
    private final AofInput in;
    private final UnitParser parser;
    private final Consumer consumer;
    private final boolean mayFollowLoss;
    private long blockEnd = NONE; // end of the last block
    private long syncedEnd; // a header says that the bytes before it were on disk
    private long contentStart; // after the label at the beginning of the file
    private long foreignCommentStart = NONE;
    private long foreignCommentEnd = NONE;
    private boolean isAtLoss;

    private AofReader(Path path, AofInput in, Consumer consumer, boolean mayFollowLoss) {
        this.path = path;
        this.in = in;
        this.parser = new UnitParser(in);
        this.consumer = consumer;
        this.mayFollowLoss = mayFollowLoss;
    }

    /**
     * Whether the file begins with a snapshot in RDB format. Base files do, and the only file of Redis before 7.0 may
     * have commands after it.
     */
    public static boolean beginsWithSnapshot(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String magic = Ascii.string(in.readNBytes(MAGIC_BYTES));
            return magic.startsWith("REDIS") || magic.equals("VALKEY");
        }
    }

    /** Reads a whole file. */
    public static AofEnd read(Path file, Consumer consumer) throws IOException {
        return read(file, 0, consumer);
    }

    /**
     * Reads a file from this offset.
     *
     * @return where the readable part ends
     * @throws CorruptAofException if the file is damaged. The consumer has got everything before the damage
     */
    public static AofEnd read(Path file, long offset, Consumer consumer) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return new AofReader(file, new AofInput(channel, offset), consumer, true).readAll();
        }
    }

    /**
     * Reads a file that a node is about to rely on, and makes sure that the disk has the readable part.
     *
     * @param mayFollowLoss whether a base file has all changes before this file, also those that the writer has lost
     */
    static AofEnd recover(Path file, Consumer consumer, boolean mayFollowLoss) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            AofReader reader = new AofReader(file, new AofInput(channel, 0), consumer, mayFollowLoss);
            AofEnd end = reader.readAll();
            FileTime lastWrite = Files.getLastModifiedTime(file);
            writeAgain(channel, reader.syncedEnd, end.size());
            keepTime(file, lastWrite);
            return end;
        }
    }

    /** As {@link #recover}, but writes nothing. */
    static AofEnd inspect(Path file, Consumer consumer, boolean mayFollowLoss) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return new AofReader(file, new AofInput(channel, 0), consumer, mayFollowLoss).readAll();
        }
    }

    /**
     * After a failed fsync, Linux counts pages as clean that the disk lacks. They can still be read, and each later
     * fsync succeeds without them. So the bytes that the last process has not confirmed are written again, in place.
     */
    private static void writeAgain(FileChannel channel, long from, long to) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
        for (long at = from; at < to; ) {
            if (channel.read(buffer.clear().limit((int) Math.min(COPY_BYTES, to - at)), at) < 0) {
                throw new EOFException("the file has become shorter while it was read");
            }
            at += channel.write(buffer.flip(), at);
        }
        channel.force(false);
    }

    /** The content is the same, and the time tells whether a snapshot beside the AOF is newer. */
    private static void keepTime(Path file, FileTime lastWrite) {
        try {
            Files.setLastModifiedTime(file, lastWrite);
        } catch (IOException _) {
            // Only the owner of a file may set its time, and the AOF is usable without that.
        }
    }

    private AofEnd readAll() throws IOException {
        while (in.peek() != AofInput.END) {
            long start = in.position();
            try {
                if (in.peek() == '#') {
                    comment(start);
                } else {
                    unit(false);
                }
            } catch (UnreadableException e) {
                return end(start, e);
            }
            if (isAtLoss) {
                return AofEnd.atLoss(path, in.position(), in.remaining());
            }
        }
        return new AofEnd(path, in.size(), 0, "");
    }

    private void unit(boolean isOwn) throws IOException, UnreadableException {
        List<AofCommand> commands = parser.unit(isOwn);
        if (!commands.isEmpty()) {
            consumer.unit(commands);
        }
    }

    private void comment(long start) throws IOException, UnreadableException {
        String line = parser.comment();
        SlotAnnotation note = SlotAnnotation.parse(line);
        if (note != null) {
            consumer.note(note);
            return;
        }
        FileFormat.AOF.checkVersion(path, line);
        if (line.equals(LABEL)) {
            contentStart = start == contentStart ? in.position() : contentStart;
            blockEnd = in.position(); // a header follows, unless the writer was stopped
            return;
        }
        BlockHeader header = BlockHeader.parse(line, start);
        if (header == null && !BlockHeader.isIntact(line)) {
            foreignCommentStart = start;
            foreignCommentEnd = in.position();
            return;
        }
        if (header == null || !BlockHeader.isIntact(line)) {
            throw new UnreadableException("a damaged checksum", false);
        }
        if (start == foreignCommentEnd) { // a label stands between the lines of another program and the first header
            throw new CorruptAofException(path, foreignCommentStart, "a damaged format label");
        }
        if (header.equals(BlockHeader.AFTER_LOSS)) {
            isAtLoss = start > contentStart || !mayFollowLoss;
            blockEnd = in.position();
            return;
        }
        syncedEnd = start - header.unsynced();
        if (header.length() > in.remaining()) {
            throw new UnreadableException("the file ends within a block", true);
        }
        long content = in.position();
        if (in.checksum(header.length()) != header.checksum()) {
            int next = in.peek();
            if (next != AofInput.END && next != '#' && next != 0) {
                throw new CorruptAofException(path, start, "other commands follow a block with a wrong checksum");
            }
            throw new UnreadableException("a wrong checksum", true);
        }
        in.position(content);
        block(content + header.length());
    }

    /** Reads a block whose checksum is correct. */
    private void block(long end) throws IOException {
        while (in.position() < end) {
            long start = in.position();
            try {
                if (in.peek() == '#') {
                    commentInBlock();
                } else {
                    unit(true);
                }
            } catch (UnreadableException e) {
                throw new CorruptAofException(path, start, e.getMessage());
            }
        }
        if (in.position() > end) {
            throw new CorruptAofException(path, end, "a command is longer than its block");
        }
        blockEnd = end;
    }

    private void commentInBlock() throws IOException, UnreadableException {
        SlotAnnotation note = SlotAnnotation.parse(parser.comment());
        if (note != null) {
            consumer.note(note);
        }
    }

    private AofEnd end(long start, UnreadableException e) throws IOException {
        in.position(start);
        boolean isCut = e.isCut() || start == blockEnd && in.peek() != '*';
        BlockHeader witness = witness(start);
        if (BlockHeader.AFTER_LOSS.equals(witness)) {
            return AofEnd.atLoss(path, start, in.size() - start);
        }
        if (!isCut || witness != null) {
            throw new CorruptAofException(path, start, e.getMessage());
        }
        return new AofEnd(path, start, in.size() - start, e.getMessage());
    }

    /** The first later header that says that the byte at this offset was on disk, or may be lost; null if none does. */
    private @Nullable BlockHeader witness(long offset) throws IOException {
        in.position(offset + 1);
        for (int next = in.read(); next != AofInput.END; next = in.read()) {
            if (next == '#') {
                long start = in.position() - 1;
                BlockHeader header = headerAt(start);
                if (header != null && start - header.unsynced() > offset) {
                    return header;
                }
                in.position(start + 1);
            }
        }
        return null;
    }

    private @Nullable BlockHeader headerAt(long start) throws IOException {
        in.position(start);
        StringBuilder line = new StringBuilder();
        int next = in.read();
        while (next != AofInput.END && next != '\n' && line.length() < BlockHeader.MAX_BYTES) {
            line.append((char) next);
            next = in.read();
        }
        String text = line.append('\n').toString();
        return BlockHeader.isIntact(text) ? BlockHeader.parse(text, start) : null;
    }
}
