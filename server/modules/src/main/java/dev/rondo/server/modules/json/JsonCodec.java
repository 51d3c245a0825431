package dev.rondo.server.modules.json;

import dev.rondo.server.datatype.ItemReader;
import dev.rondo.server.datatype.ItemWriter;
import dev.rondo.server.datatype.ModuleCodec;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds items to {@link JsonRdb}, so that the receiver builds a document while it arrives. A large container is an item
 * that opens it, items with its content, and an item that closes it. Small values travel together, as the text of an
 * array. The names of an object count as values.
 */
final class JsonCodec extends ModuleCodec<JsonDocument> {
    private static final int VALUES = 0;
    private static final int OPEN_ARRAY = 1;
    private static final int OPEN_OBJECT = 2;
    private static final int CLOSE = 3;

    /** The usual memory of the values of one item. */
    private static final int ITEM_BYTES = 4096;

    JsonCodec(String name) {
        super(new ModuleId(name, JsonRdb.WRITTEN_VERSION), JsonRdb.NEWEST_VERSION, JsonRdb::save, JsonRdb::load);
    }

    @Override
    public ItemWriter itemWriter(JsonDocument document) {
        return new Writer(document.root());
    }

    @Override
    public ItemReader itemReader(int type) {
        return new Reader();
    }

    private static final class Writer implements ItemWriter {
        private static final class Level {
            final JsonArray values;
            int next;

            Level(JsonArray values) {
                this.values = values;
            }
        }

        private final ArrayDeque<Level> open = new ArrayDeque<>(); // the outermost level has only the root

        Writer(Object root) {
            open.push(new Level(JsonArray.of(List.of(root))));
        }

        @Override
        public boolean writeNext(RdbWriter out, int roomBytes) {
            Level level = open.element();
            List<Object> small = takeSmall(level);
            if (!small.isEmpty()) {
                out.writeByte(VALUES);
                out.writeString(JsonWriter.text(JsonArray.of(small)).toByteArray());
            } else if (level.next < level.values.size()) {
                Object large = level.values.get(level.next++);
                out.writeByte(large instanceof JsonObject ? OPEN_OBJECT : OPEN_ARRAY);
                open.push(new Level(large instanceof JsonObject object ? object.members() : (JsonArray) large));
            } else if (open.size() > 1) {
                out.writeByte(CLOSE);
                open.pop();
            } else {
                return false;
            }
            return true;
        }

        private static List<Object> takeSmall(Level level) {
            List<Object> small = new ArrayList<>();
            for (long bytes = 0; bytes < ITEM_BYTES && level.next < level.values.size(); level.next++) {
                Object value = level.values.get(level.next);
                if (value instanceof Container container && container.footprintBytes() > ITEM_BYTES) {
                    break;
                }
                small.add(value);
                bytes += ObjectSize.REFERENCE + Kind.footprintOf(value);
            }
            return small;
        }

        @Override
        public void detach() {} // the tree never changes
    }

    private static final class Reader implements ItemReader {
        private record Unfinished(boolean isObject, JsonArray.Builder values) {}

        private final ArrayDeque<Unfinished> open =
                new ArrayDeque<>(List.of(new Unfinished(false, new JsonArray.Builder())));

        @Override
        public void readNext(RdbReader in) throws RdbFormatException {
            int item = in.readByte();
            int levelsLeft = JsonDocument.MAX_LOADED_DEPTH - (open.size() - 1);
            if (item == VALUES) {
                readValues(in, levelsLeft);
            } else if (item == CLOSE) {
                require(open.size() > 1);
                Container closed = build(open.pop());
                open.element().values.add(closed);
            } else {
                require((item == OPEN_ARRAY || item == OPEN_OBJECT) && levelsLeft > 0);
                open.push(new Unfinished(item == OPEN_OBJECT, new JsonArray.Builder()));
            }
        }

        private void readValues(RdbReader in, int levelsLeft) throws RdbFormatException {
            Object parsed;
            try {
                parsed = new JsonReader(Budget.ofMemory(in::requireRoom), null)
                        .read(in.readStringBytes(), levelsLeft + 1);
            } catch (MalformedJsonException e) {
                throw new RdbFormatException("damaged JSON value: " + e.getMessage(), e);
            }
            require(parsed instanceof JsonArray);
            JsonArray values = (JsonArray) parsed;
            for (int i = 0; i < values.size(); i++) {
                open.element().values.add(values.get(i));
            }
        }

        private static Container build(Unfinished level) throws RdbFormatException {
            JsonArray values = level.values.build();
            if (!level.isObject) {
                return values;
            }
            for (int i = 0; i < values.size(); i += 2) {
                require(values.get(i) instanceof byte[] && i + 1 < values.size());
            }
            return JsonObject.of(values);
        }

        @Override
        public JsonDocument finish() throws RdbFormatException {
            JsonArray roots = open.element().values.build();
            require(open.size() == 1 && roots.size() == 1);
            return new JsonDocument(roots.get(0));
        }

        private static void require(boolean isValid) throws RdbFormatException {
            if (!isValid) {
                throw new RdbFormatException("pieces that are no JSON value");
            }
        }
    }
}
