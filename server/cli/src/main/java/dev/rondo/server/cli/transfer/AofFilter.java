package dev.rondo.server.cli.transfer;

import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.persistence.aof.file.AofCommand;
import dev.rondo.server.persistence.aof.file.AofEnd;
import dev.rondo.server.persistence.aof.file.AofReader;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Copies a file of an AOF without the data of unknown modules. */
final class AofFilter {
    private AofFilter() {}

    static void copy(Path from, Path to, Selection selection) throws IOException {
        try (FileChannel file = FileChannel.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file));
                InputStream rest = Files.newInputStream(from)) {
            long begin =
                    AofReader.beginsWithSnapshot(from) ? copySnapshot(from, new RdbFileWriter(file), selection) : 0;
            AofEnd end = AofReader.read(from, begin, unit -> out.write(encode(unit, selection)));
            rest.skipNBytes(end.size());
            rest.transferTo(out); // the server decides whether this file may have a torn end
        } catch (RdbFormatException e) {
            throw new IOException(from + " can't be imported: " + e.getMessage(), e);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Returns the offset at which the snapshot ends. */
    private static long copySnapshot(Path from, RdbFileWriter to, Selection selection)
            throws IOException, RdbFormatException {
        try (InputStream content = Files.newInputStream(from);
                InputStream again = Files.newInputStream(from)) {
            long end = RdbFileReader.readBeginning(content, Files.size(from), AllTypes.TYPES, new RdbCopier(to) {
                @Override
                public boolean skips(String kind) {
                    return selection.skip(kind);
                }
            });
            if (end < Files.size(from)) {
                RdbFileReader.checkBeginning(again, end);
            }
            to.finish();
            return end;
        }
    }

    private static byte[] encode(List<AofCommand> unit, Selection selection) {
        ReplyWriter out = new ReplyWriter(256);
        for (AofCommand logged : unit) {
            for (SourceCommand command :
                    selection.withoutModules(new SourceCommand(logged.database(), logged.arguments()))) {
                out.bulks(new byte[][] {Ascii.bytes("SELECT"), Ascii.decimal(command.database())});
                out.bulks(command.arguments());
            }
        }
        return out.toByteArray();
    }
}
