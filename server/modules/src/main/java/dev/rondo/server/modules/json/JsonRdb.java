package dev.rondo.server.modules.json;

import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.ModuleWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.util.Map;

/**
 * Documents in RDB files. Rondo writes version 3, because both Redis and Valkey read it.
 *
 * <table>
 *   <caption>The versions of the module type</caption>
 *   <tr><td>0</td><td>RedisJSON 1</td><td>a tag and some fields for each value</td></tr>
 *   <tr><td>2</td><td>previews of RedisJSON 2</td><td>the text, and the name of a search index</td></tr>
 *   <tr><td>3</td><td>RedisJSON 2, Redis 8, Valkey</td><td>the text</td></tr>
 *   <tr><td>4</td><td>Redis 8.8</td><td>CBOR</td></tr>
 * </table>
 */
final class JsonRdb {
    static final int WRITTEN_VERSION = 3;
    static final int NEWEST_VERSION = 4;

    private static final Map<Long, Kind> TAGS = Map.of(
            0x01L,
            Kind.NULL,
            0x02L,
            Kind.STRING,
            0x04L,
            Kind.NUMBER,
            0x08L,
            Kind.NUMBER,
            0x10L,
            Kind.BOOLEAN,
            0x20L,
            Kind.OBJECT,
            0x40L,
            Kind.ARRAY);
    private static final long INTEGER_TAG = 0x08;
    private static final long MEMBER_TAG = 0x80;

    private final ModuleReader in;
    private final Budget budget;

    private JsonRdb(ModuleReader in) {
        this.in = in;
        this.budget = Budget.ofMemory(in::requireRoom);
    }

    static void save(JsonDocument document, ModuleWriter out) {
        if (document.footprintBytes() <= ChunkedString.MAX_SMALL_BYTES) {
            out.writeString(JsonWriter.text(document.root()));
        } else {
            out.writeRuns(runs -> JsonWriter.forEachRun(document.root(), runs));
        }
    }

    static JsonDocument load(ModuleReader in) throws RdbFormatException {
        try {
            return new JsonDocument(new JsonRdb(in).root(JsonDocument.MAX_LOADED_DEPTH));
        } catch (MalformedJsonException e) {
            throw new RdbFormatException("damaged JSON value: " + e.getMessage(), e);
        }
    }

    private Object root(int levels) throws RdbFormatException, MalformedJsonException {
        return switch (in.version()) {
            case 0 -> requireSavable(tagged(levels));
            case 2, 3 -> text(levels);
            case 4 -> requireSavable(CborReader.read(in.openString(), levels, budget));
            default -> throw new MalformedJsonException("unknown version " + in.version());
        };
    }

    /** The text can be much longer than a binary form. */
    private static Object requireSavable(Object root) throws RdbFormatException {
        if (Kind.footprintOf(root) > JsonDocument.MAX_BYTES) {
            throw new RdbFormatException("a JSON value of more than 1 GB");
        }
        return root;
    }

    private Object text(int levels) throws RdbFormatException, MalformedJsonException {
        Object root = new JsonReader(budget, null).read(in.openString(), levels);
        if (in.version() == 2 && in.readLong() != 0) {
            in.readString();
            in.readString();
        }
        return root;
    }

    private Object tagged(int levels) throws RdbFormatException, MalformedJsonException {
        long tag = in.readLong();
        Kind kind = TAGS.get(tag);
        if (kind == null) {
            throw new MalformedJsonException("unknown tag " + tag);
        }
        Object value = switch (kind) {
            case NULL -> Kind.NULL;
            case BOOLEAN -> Ascii.string(in.readString()).equals("1");
            case NUMBER -> tag == INTEGER_TAG ? (Object) in.readLong() : JsonNumbers.finite(in.readDouble());
            case STRING -> JsonStrings.checked(in.readString(), budget);
            case ARRAY -> items(false, JsonDocument.descend(levels));
            case OBJECT -> JsonObject.of(items(true, JsonDocument.descend(levels)));
        };
        return budget.built(value);
    }

    private JsonArray items(boolean haveNames, int levels) throws RdbFormatException, MalformedJsonException {
        JsonArray.Builder items = new JsonArray.Builder();
        for (int left = in.readCount(); left > 0; left--) {
            if (haveNames) {
                if (in.readLong() != MEMBER_TAG) {
                    throw new MalformedJsonException("a member without a name");
                }
                items.add(budget.built(JsonStrings.checked(in.readString(), budget)));
            }
            items.add(tagged(levels));
        }
        return items.build();
    }
}
