package dev.rondo.server.file;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads files that people write with an editor. */
public final class TextFile {
    /** Some editors put these bytes before a text in UTF-8. */
    public static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

    private TextFile() {}

    /** The content with one char for each byte, so that any encoding survives. A byte order mark is left out. */
    public static String read(Path file) throws IOException {
        String text = of(Files.readAllBytes(file));
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(BYTE_ORDER_MARK.length()) : text;
    }

    /**
     * The content with one char for each byte.
     *
     * @throws IOException if it has a zero byte, which would end a line early
     */
    public static String of(byte[] content) throws IOException {
        String text = Ascii.string(content);
        if (text.indexOf(0) >= 0) {
            throw new IOException("it has zero bytes, as a text in UTF-16 does; save it as UTF-8");
        }
        return text;
    }
}
