package dev.rondo.server.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class OneLineTest {

    @Test
    void peopleSeeControlsAsEscapesAndAllOtherTextAsItIs() {
        assertEquals("a\\r\\n\\t\\x1b[2J\\x00\\x85\\u2028", OneLine.escaped("a\r\n\t\033[2J\0\205\u2028"));
        assertEquals("$1 \"ключ\\xff\" 😀", OneLine.escaped("$1 \"ключ\\xff\" 😀"));
    }

    @Test
    void aFieldLosesItsSeparatorsAndWhateverEndsALine() {
        assertEquals("a__b_c_d", OneLine.field("a\r\nb:c\034d", ":"));
        assertEquals("a_b_c", OneLine.field(Ascii.utf8("a\205b\u2029c"), ""));
    }

    /** The second byte of this letter is that of the line end NEL in Latin-1. */
    @Test
    void aFieldKeepsTextInUtf8() {
        assertEquals(Ascii.utf8("Åre: х"), OneLine.field(Ascii.utf8("Åre: х"), ""));
    }
}
