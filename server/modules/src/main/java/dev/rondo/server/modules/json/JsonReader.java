package dev.rondo.server.modules.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/** Builds a tree from JSON text, with Jackson's streaming parser. */
final class JsonReader {
    private static final int MAX_DECODED_AT_ONCE = 16 * 1024;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES) // a shared table would keep the names of clients
            .recyclerPool(JsonRecyclerPools.threadLocalPool()) // the event loops would compete for a shared one
            .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNestingDepth(Integer.MAX_VALUE) // this class has a limit of its own
                    .build())
            .build();

    private final Budget budget;
    private final @Nullable FloatType floats;
    private long tokenChars; // read since the last value began

    /** With a float type, arrays that have only numbers are rounded to it. */
    JsonReader(Budget budget, @Nullable FloatType floats) {
        this.budget = budget;
        this.floats = floats;
    }

    Object read(byte[] text, int maxDepth) throws MalformedJsonException {
        try (JsonParser parser = open(text)) {
            return document(parser, maxDepth);
        } catch (CharacterCodingException e) {
            throw new MalformedJsonException(JsonStrings.NOT_UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads all that is left of a reader, and never has the whole text in memory. */
    Object read(RdbReader text, int maxDepth) throws MalformedJsonException, RdbFormatException {
        if (text.remaining() <= MAX_DECODED_AT_ONCE) {
            return read(text.readBytes(text.remaining()), maxDepth);
        }
        try (JsonParser parser = open(streamOf(text))) {
            return document(parser, maxDepth);
        } catch (CharacterCodingException e) {
            throw new MalformedJsonException(JsonStrings.NOT_UTF_8);
        } catch (IOException e) {
            throw new RdbFormatException(String.valueOf(e.getMessage()), e);
        }
    }

    private static InputStream streamOf(RdbReader text) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                try {
                    return text.remaining() == 0 ? -1 : text.readSome(into, from, length);
                } catch (RdbFormatException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        };
    }

    /** Jackson gets chars, because its own decoder accepts UTF-16 and some invalid UTF-8. */
    private JsonParser open(byte[] text) throws MalformedJsonException {
        if (text.length <= MAX_DECODED_AT_ONCE) {
            CharBuffer chars = JsonStrings.decode(text);
            return FACTORY.createParser(ObjectReadContext.empty(), chars.array(), 0, chars.limit());
        }
        return open(new ByteArrayInputStream(text));
    }

    private JsonParser open(InputStream text) {
        return FACTORY.createParser(ObjectReadContext.empty(), new InputStreamReader(text, UTF_8.newDecoder()) {
            @Override
            public int read(char[] into, int offset, int length) throws IOException {
                tokenChars += length;
                budget.allocateToParse(tokenChars);
                return super.read(into, offset, length);
            }
        });
    }

    private Object document(JsonParser parser, int maxDepth) throws IOException, MalformedJsonException {
        Object root = null;
        try {
            if (parser.nextToken() != null) {
                root = value(parser, maxDepth);
            }
            if (parser.nextToken() != null) {
                throw new MalformedJsonException(SyntaxErrors.TRAILING);
            }
        } catch (MalformedJsonException e) {
            throw SyntaxErrors.atToken(e.getMessage(), parser);
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            throw SyntaxErrors.of(e, parser, root != null);
        }
        if (root == null) {
            throw SyntaxErrors.atEnd("a value", parser);
        }
        return root;
    }

    private Object value(JsonParser parser, int levels) throws MalformedJsonException {
        tokenChars = 0;
        Object value = switch (parser.currentToken()) {
            case START_OBJECT -> JsonObject.of(items(parser, levels));
            case START_ARRAY -> rounded(items(parser, levels));
            case PROPERTY_NAME, VALUE_STRING -> string(parser.getString());
            case VALUE_NUMBER_INT -> integer(parser);
            case VALUE_NUMBER_FLOAT -> JsonNumbers.finite(parser.getDoubleValue());
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> Kind.NULL;
        };
        return budget.built(value);
    }

    private JsonArray items(JsonParser parser, int levels) throws MalformedJsonException {
        int below = JsonDocument.descend(levels);
        JsonArray.Builder items = new JsonArray.Builder();
        while (!parser.nextToken().isStructEnd()) {
            items.add(value(parser, below));
        }
        return items.build();
    }

    private JsonArray rounded(JsonArray values) throws MalformedJsonException {
        if (floats == null || !IntStream.range(0, values.size()).allMatch(i -> values.get(i) instanceof Number)) {
            return values;
        }
        JsonArray.Builder rounded = new JsonArray.Builder();
        for (int i = 0; i < values.size(); i++) {
            rounded.add(floats.shown(((Number) values.get(i)).doubleValue()));
        }
        return rounded.build();
    }

    private byte[] string(String text) throws MalformedJsonException {
        for (int at = 0, point; at < text.length(); at += Character.charCount(point)) {
            point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                throw new MalformedJsonException("lone leading surrogate in hex escape");
            }
        }
        return JsonStrings.escape(text.getBytes(UTF_8), budget);
    }

    private static Number integer(JsonParser parser) throws MalformedJsonException {
        if (parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
            BigInteger big = parser.getBigIntegerValue();
            return big.signum() > 0 && big.bitLength() == Long.SIZE ? big : JsonNumbers.finite(big.doubleValue());
        } else if (parser.getLongValue() == 0 && parser.getString().startsWith("-")) {
            return -0.0;
        }
        return parser.getLongValue();
    }
}
