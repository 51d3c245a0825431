package dev.rondo.server.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.encoding.StringValue.RawString;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StringValueTest {

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "9223372036854775807", "-9223372036854775808"})
    void canonicalIntegersAreHeldAsIntegers(String text) {
        Object value = StringValue.of(Ascii.bytes(text));
        assertInstanceOf(Long.class, value);
        assertEquals("int", StringValue.encoding(value, 1));
        assertEquals(text, Ascii.string(StringValue.bytes(value)));
        assertEquals(text.length(), StringValue.length(value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-0", "01", "+1", " 1", "1.0", "9223372036854775808", "abc"})
    void otherTextIsHeldAsItIs(String text) {
        byte[] bytes = Ascii.bytes(text);
        Object value = StringValue.of(bytes);
        assertSame(bytes, value);
        assertEquals("embstr", StringValue.encoding(value, 1));
    }

    @Test
    void longStringsAreRaw() {
        assertEquals("embstr", StringValue.encoding(new byte[40], 1));
        assertEquals("raw", StringValue.encoding(new byte[40], 2));
        assertEquals("raw", StringValue.encoding(new RawString(Ascii.bytes("1")), 1));
    }

    @Test
    void stringsAreComparedByTheirBytesInEveryForm() {
        byte[] bytes = Ascii.bytes("12");
        RawString raw = new RawString(bytes);
        for (Object string : new Object[] {12L, bytes, raw}) {
            assertTrue(StringValue.view(string).hasBytes(bytes));
            assertFalse(StringValue.view(string).hasBytes(Ascii.bytes("012")));
            assertFalse(StringValue.view(string).hasBytes(Ascii.bytes("1")));
            assertEquals("7ecd2e572c949f74", StringValue.digest(StringValue.view(string)));
        }
    }

    @Test
    void aCopyStaysAsItWas() {
        RawString raw = new RawString(Ascii.bytes("abc"));
        Object copy = StringValue.copy(raw);
        StringValue.view(raw).set(0, 'x');
        assertEquals("abc", Ascii.string(StringValue.bytes(copy)));
        assertEquals("raw", StringValue.encoding(copy, 1));
    }

    @Test
    void aViewNeverReachesItsNeighbours() {
        StringBytes view = StringBytes.of(new byte[10], 3, 4);
        assertThrows(IndexOutOfBoundsException.class, () -> view.get(-1));
        assertThrows(IndexOutOfBoundsException.class, () -> view.set(4, 1));
        assertThrows(IndexOutOfBoundsException.class, () -> view.write(3, StringBytes.of(new byte[2])));
        assertThrows(IndexOutOfBoundsException.class, () -> view.reply(new ReplyWriter(), 0, 5));
    }
}
