package dev.rondo.lua;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Splits Lua source into tokens. The fields hold the current token. The lexer can look ahead by one token. */
final class Lexer {
    private static final int END = -1;
    private static final String ESCAPES = "abfnrtv";
    private static final String ESCAPED = "\u0007\b\f\n\r\t\u000b";
    private static final int MAX_BYTE = 255;

    private final byte[] source;
    private final String chunkName;
    private int at;
    private int lineNumber = 1; // line of the last token that was read
    private int lastLine = 1; // line of the previous token
    /** The part of the token that was read so far, for error messages. */
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();

    Token token = Token.END_OF_FILE;
    /** The byte of a SINGLE token. */
    int single;
    /** The value of a NUMBER, STRING or NAME. */
    Object value = "";

    private @Nullable Token aheadToken;
    private int aheadSingle;
    private Object aheadValue = "";

    /** Reads the source from the index {@code from} on. Error messages show {@code chunkName}. */
    Lexer(byte[] source, int from, String chunkName) {
        this.source = source;
        this.at = from;
        this.chunkName = chunkName;
    }

    /** Returns the line of the current token, or of the next one after a lookahead. */
    int line() {
        return lineNumber;
    }

    /** Returns the line of the previous token. */
    int lastLine() {
        return lastLine;
    }

    /** Goes to the next token. */
    void advance() throws SyntaxError {
        lastLine = lineNumber;
        if (aheadToken == null) {
            token = read();
            return;
        }
        token = aheadToken;
        single = aheadSingle;
        value = aheadValue;
        aheadToken = null;
    }

    /** Reads ahead, and returns whether the next token is the byte {@code c}. */
    boolean isFollowedBy(char c) throws SyntaxError {
        Token present = token;
        int presentSingle = single;
        Object presentValue = value;
        aheadToken = read();
        aheadSingle = single;
        aheadValue = value;
        token = present;
        single = presentSingle;
        value = presentValue;
        return aheadToken == Token.SINGLE && aheadSingle == c;
    }

    boolean is(char c) {
        return token == Token.SINGLE && single == c;
    }

    // ---- errors ----

    /** Creates an error that names the current token. */
    SyntaxError error(String message) {
        return error(message, token, single);
    }

    /** Creates an error that names no token. */
    SyntaxError bareError(String message) {
        return new SyntaxError(chunkName + ":" + lineNumber + ": " + message);
    }

    private SyntaxError error(String message, Token near, int nearSingle) {
        String shown = switch (near) {
            case NAME, STRING, NUMBER -> LuaString.cString(text.toByteArray());
            case SINGLE -> name(nearSingle);
            default -> near.text;
        };
        return bareError(message + " near '" + shown + "'");
    }

    private static String name(int single) {
        return single < ' ' || single == 0x7f ? "char(" + single + ")" : String.valueOf((char) single);
    }

    // ---- bytes ----

    private int peek() {
        return at < source.length ? source[at] & 0xff : END;
    }

    private int peek(int ahead) {
        return at + ahead < source.length ? source[at + ahead] & 0xff : END;
    }

    /** Adds the current byte to the token and advances by one byte. */
    private void save() {
        text.write(source[at++]);
    }

    private boolean isLineBreak() {
        return peek() == '\n' || peek() == '\r';
    }

    /** Skips one line break, which may have two bytes. */
    private void newLine() {
        int first = peek();
        at++;
        if (isLineBreak() && peek() != first) {
            at++;
        }
        lineNumber++;
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(int c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_';
    }

    // ---- tokens ----

    private Token read() throws SyntaxError {
        text.reset();
        while (true) {
            int c = peek();
            switch (c) {
                case END -> {
                    return Token.END_OF_FILE;
                }
                case '\n', '\r' -> newLine();
                case ' ', '\t', '\f', '\u000b' -> at++;
                case '-' -> {
                    if (peek(1) != '-') {
                        return single();
                    }
                    at += 2;
                    comment();
                }
                case '[' -> {
                    int level = level();
                    if (level >= 0) {
                        longString(level, true);
                        return Token.STRING;
                    }
                    if (level == -1) {
                        return single();
                    }
                    throw error("invalid long string delimiter", Token.STRING, 0);
                }
                case '=' -> {
                    return withEquals(Token.EQUAL);
                }
                case '<' -> {
                    return withEquals(Token.LESS_EQUAL);
                }
                case '>' -> {
                    return withEquals(Token.GREATER_EQUAL);
                }
                case '~' -> {
                    return withEquals(Token.NOT_EQUAL);
                }
                case '"', '\'' -> {
                    string(c);
                    return Token.STRING;
                }
                case '.' -> {
                    return dots();
                }
                default -> {
                    return wordOrSingle(c);
                }
            }
        }
    }

    private Token single() {
        single = peek();
        at++;
        return Token.SINGLE;
    }

    private Token withEquals(Token both) {
        if (peek(1) != '=') {
            return single();
        }
        at += 2;
        return both;
    }

    private Token dots() throws SyntaxError {
        if (isDigit(peek(1))) {
            return number();
        }
        if (peek(1) != '.') {
            return single();
        }
        boolean three = peek(2) == '.';
        at += three ? 3 : 2;
        return three ? Token.VARARG : Token.CONCAT;
    }

    private Token wordOrSingle(int c) throws SyntaxError {
        if (isDigit(c)) {
            return number();
        }
        if (!isLetter(c)) {
            return single();
        }
        while (isLetter(peek()) || isDigit(peek())) {
            save();
        }
        LuaString word = LuaString.of(text.toByteArray());
        value = word;
        return Token.ofWord(word.toString());
    }

    private Token number() throws SyntaxError {
        while (isDigit(peek()) || peek() == '.') {
            save();
        }
        if (peek() == 'e' || peek() == 'E') {
            save();
            if (peek() == '+' || peek() == '-') {
                save();
            }
        }
        while (isLetter(peek()) || isDigit(peek())) {
            save();
        }
        Double number = NumberText.number(text.toByteArray());
        if (number == null) {
            throw error("malformed number", Token.NUMBER, 0);
        }
        value = number;
        return Token.NUMBER;
    }

    private void comment() throws SyntaxError {
        if (peek() == '[') {
            int level = level();
            text.reset();
            if (level >= 0) {
                longString(level, false);
                text.reset();
                return;
            }
        }
        while (!isLineBreak() && peek() != END) {
            at++;
        }
    }

    // ---- strings ----

    /**
     * Reads the beginning of a long string, up to its second bracket.
     *
     * @return the number of equals signs between the brackets; negative if no long string begins here. -1 means a
     *     single bracket, which is not consumed.
     */
    private int level() {
        int signs = 0;
        while (peek(1 + signs) == '=') {
            signs++;
        }
        if (peek(1 + signs) != '[' && signs == 0) {
            return -1;
        }
        boolean opens = peek(1 + signs) == '[';
        for (int i = 0; i <= signs; i++) {
            save();
        }
        return opens ? signs : -signs - 1;
    }

    private void longString(int level, boolean isValue) throws SyntaxError {
        save();
        if (isLineBreak()) {
            newLine();
        }
        int from = text.size();
        while (true) {
            int c = peek();
            if (c == END) {
                String what = isValue ? "unfinished long string" : "unfinished long comment";
                throw error(what, Token.END_OF_FILE, 0);
            }
            if (isLineBreak()) {
                newLine();
                text.write('\n');
            } else if (c == ']' && closes(level)) {
                break;
            } else {
                save();
            }
        }
        byte[] all = text.toByteArray();
        value = LuaString.of(Arrays.copyOfRange(all, from, all.length));
        for (int i = 0; i < level + 2; i++) {
            save();
        }
    }

    private boolean closes(int level) {
        for (int i = 1; i <= level; i++) {
            if (peek(i) != '=') {
                return false;
            }
        }
        return peek(level + 1) == ']';
    }

    private void string(int quote) throws SyntaxError {
        save();
        while (peek() != quote) {
            if (peek() == END) {
                throw error("unfinished string", Token.END_OF_FILE, 0);
            }
            if (isLineBreak()) {
                throw error("unfinished string", Token.STRING, 0);
            }
            if (peek() == '\\') {
                escape();
            } else {
                save();
            }
        }
        byte[] quoted = text.toByteArray();
        value = LuaString.of(Arrays.copyOfRange(quoted, 1, quoted.length));
        save();
    }

    private void escape() throws SyntaxError {
        at++;
        int c = peek();
        int letter = c == END ? -1 : ESCAPES.indexOf(c);
        if (c == END) {
            return; // the string is unfinished
        }
        if (letter >= 0) {
            text.write(ESCAPED.charAt(letter));
            at++;
        } else if (isLineBreak()) {
            newLine();
            text.write('\n');
        } else if (isDigit(c)) {
            int code = 0;
            for (int i = 0; i < 3 && isDigit(peek()); i++) {
                code = code * 10 + peek() - '0';
                at++;
            }
            if (code > MAX_BYTE) {
                throw error("escape sequence too large", Token.STRING, 0);
            }
            text.write(code);
        } else {
            save();
        }
    }
}
