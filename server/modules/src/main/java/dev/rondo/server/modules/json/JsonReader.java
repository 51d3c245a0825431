package dev.rondo.server.modules.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a tree from JSON text, with Jackson's streaming parser. */
final class JsonReader {
    private static final int MAX_DECODED_AT_ONCE = 16 * 1024;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES) // a shared table would keep the names of clients
            .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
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

    /** Jackson gets chars, because its own decoder accepts UTF-16 and some invalid UTF-8. */
    private JsonParser open(byte[] text) throws IOException, MalformedJsonException {
        if (text.length <= MAX_DECODED_AT_ONCE) {
            CharBuffer chars = JsonStrings.decode(text);
            return FACTORY.createParser(chars.array(), 0, chars.limit());
        }
        return FACTORY.createParser(new InputStreamReader(new ByteArrayInputStream(text), UTF_8.newDecoder()) {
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
        } catch (JsonProcessingException e) {
            throw SyntaxErrors.of(e, parser, root != null);
        }
        if (root == null) {
            throw SyntaxErrors.atEnd("a value", parser);
        }
        return root;
    }

    private Object value(JsonParser parser, int levels) throws IOException, MalformedJsonException {
        tokenChars = 0;
        Object value =
                switch (parser.currentToken()) {
                    case START_OBJECT -> JsonObject.of(items(parser, levels));
                    case START_ARRAY -> JsonArray.of(rounded(items(parser, levels)));
                    case FIELD_NAME, VALUE_STRING -> string(parser.getText());
                    case VALUE_NUMBER_INT -> integer(parser);
                    case VALUE_NUMBER_FLOAT -> JsonNumbers.finite(parser.getDoubleValue());
                    case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
                    default -> Kind.NULL;
                };
        return budget.built(value);
    }

    private List<Object> items(JsonParser parser, int levels) throws IOException, MalformedJsonException {
        int below = JsonDocument.descend(levels);
        List<Object> items = new ArrayList<>();
        while (!parser.nextToken().isStructEnd()) {
            items.add(value(parser, below));
        }
        return items;
    }

    private List<Object> rounded(List<Object> values) throws MalformedJsonException {
        if (floats != null && values.stream().allMatch(Number.class::isInstance)) {
            for (int i = 0; i < values.size(); i++) {
                values.set(i, floats.shown(((Number) values.get(i)).doubleValue()));
            }
        }
        return values;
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

    private static Number integer(JsonParser parser) throws IOException, MalformedJsonException {
        if (parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
            BigInteger big = parser.getBigIntegerValue();
            return big.signum() > 0 && big.bitLength() == Long.SIZE ? big : JsonNumbers.finite(big.doubleValue());
        } else if (parser.getLongValue() == 0 && parser.getText().startsWith("-")) {
            return -0.0;
        }
        return parser.getLongValue();
    }
}
