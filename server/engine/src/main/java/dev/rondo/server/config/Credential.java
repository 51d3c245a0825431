package dev.rondo.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.encoding.SeededHash;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A password or user name of the configuration. As in AUTH, it can have any bytes. Immutable. */
public final class Credential {
    public static final Credential NONE = new Credential(new byte[0]);

    static final ValueParser<Credential> PARSER = new ValueParser<>() {
        @Override
        public Credential parse(String text, Credential present) throws ConfigException {
            return decode(Utf8.encode(text), present);
        }

        @Override
        public Credential decode(byte[] value, Credential present) {
            return new Credential(value);
        }

        @Override
        public String format(Credential value) {
            return new String(value.bytes, UTF_8);
        }

        @Override
        public byte[] encode(Credential value) {
            return value.bytes();
        }

        @Override
        public List<String> inFile(Credential value) {
            return List.of(ConfigLine.quotedWord(Ascii.string(value.bytes)));
        }
    };

    private final byte[] bytes;

    public Credential(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Credential credential && Arrays.equals(bytes, credential.bytes);
    }

    @Override
    public int hashCode() {
        return SeededHash.of(bytes);
    }

    /** Never shows the bytes, so that they can't get into a message by mistake. */
    @Override
    public String toString() {
        return "(redacted)";
    }
}
