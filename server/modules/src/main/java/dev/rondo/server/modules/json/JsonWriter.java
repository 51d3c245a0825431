package dev.rondo.server.modules.json;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;

/** Writes a tree as JSON text. A long text is in chunks, which replies take without a copy. */
final class JsonWriter {
    private static final int FIRST_BUFFER_BYTES = 64;
    private static final int MAX_BUFFER_BYTES = 16 * 1024;

    /** The options of JSON.GET: what to write for each level, at the end of a line, and after a colon. */
    record Layout(byte[] indent, byte[] newline, byte[] space) {
        static final Layout COMPACT = new Layout(new byte[0], new byte[0], new byte[0]);
    }

    private final Layout layout;
    private final Budget budget;
    private final StringBytes.RunVisitor out;
    private byte[] buffer = new byte[FIRST_BUFFER_BYTES];
    private int size;

    private JsonWriter(Layout layout, Budget budget, StringBytes.RunVisitor out) {
        this.out = out;
        this.layout = layout;
        this.budget = budget;
    }

    static StringBytes text(Object value) {
        return text(value, Layout.COMPACT, Budget.ofMemory(bytes -> {}));
    }

    static StringBytes text(Object value, Layout layout, Budget budget) {
        ChunkedString flushed = new ChunkedString();
        JsonWriter writer = new JsonWriter(layout, budget, (array, offset, count) -> {
            JsonDocument.requireSize(((long) flushed.length() + count) * 2 / 3); // "false," has 6 bytes, and takes 4
            budget.allocate(count);
            flushed.append(StringBytes.of(array, offset, count), ChunkPool.NONE);
        });
        writer.value(value, 0);
        if (flushed.length() == 0) {
            return StringBytes.of(writer.buffer, 0, writer.size);
        }
        writer.flush();
        return flushed;
    }

    /** Passes the compact text on, and keeps none of it. Equal texts have equal runs. */
    static void forEachRun(Object value, StringBytes.RunVisitor out) {
        JsonWriter writer = new JsonWriter(Layout.COMPACT, Budget.ofMemory(bytes -> {}), out);
        writer.value(value, 0);
        writer.flush();
    }

    private void value(Object value, int level) {
        switch (Kind.of(value)) {
            case NULL -> put(Ascii.bytes("null"));
            case BOOLEAN -> put(Ascii.bytes(value.toString()));
            case NUMBER -> put(Ascii.bytes(JsonNumbers.text((Number) value)));
            case STRING -> string((byte[]) value);
            case ARRAY -> container('[', (Container) value, ']', level);
            case OBJECT -> container('{', (Container) value, '}', level);
        }
    }

    private void container(char open, Container container, char close, int level) {
        budget.spendOnText(2);
        put(open);
        for (int i = 0; i < container.size(); i++) {
            newLine(level + 1);
            if (container instanceof JsonObject object) {
                string(object.name(i));
                put(':');
                put(layout.space);
            }
            value(container.get(i), level + 1);
            if (i + 1 < container.size()) {
                put(',');
            } else {
                newLine(level);
            }
        }
        put(close);
    }

    private void newLine(int level) {
        budget.spendOnText(layout.newline.length + (long) level * layout.indent.length);
        copy(layout.newline);
        for (int i = 0; i < level && layout.indent.length > 0; i++) {
            copy(layout.indent);
        }
    }

    private void string(byte[] stored) {
        put('"');
        put(stored);
        put('"');
    }

    private void put(char ascii) {
        makeRoom();
        buffer[size++] = (byte) ascii;
    }

    private void put(byte[] bytes) {
        budget.spendOnText(bytes.length);
        copy(bytes);
    }

    private void copy(byte[] bytes) {
        for (int at = 0, count; at < bytes.length; at += count) {
            makeRoom();
            count = Math.min(bytes.length - at, buffer.length - size);
            System.arraycopy(bytes, at, buffer, size, count);
            size += count;
        }
    }

    private void makeRoom() {
        if (size == MAX_BUFFER_BYTES) {
            flush();
        } else if (size == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * size);
        }
    }

    private void flush() {
        out.run(buffer, 0, size);
        size = 0;
    }
}
