package dev.rondo.lua;

import java.util.HashMap;
import java.util.Map;

/** The kinds of tokens of Lua source. */
enum Token {
    AND("and"),
    BREAK("break"),
    DO("do"),
    ELSE("else"),
    ELSEIF("elseif"),
    END("end"),
    FALSE("false"),
    FOR("for"),
    FUNCTION("function"),
    IF("if"),
    IN("in"),
    LOCAL("local"),
    NIL("nil"),
    NOT("not"),
    OR("or"),
    REPEAT("repeat"),
    RETURN("return"),
    THEN("then"),
    TRUE("true"),
    UNTIL("until"),
    WHILE("while"),
    CONCAT(".."),
    VARARG("..."),
    EQUAL("=="),
    GREATER_EQUAL(">="),
    LESS_EQUAL("<="),
    NOT_EQUAL("~="),
    NUMBER("<number>"),
    NAME("<name>"),
    STRING("<string>"),
    END_OF_FILE("<eof>"),
    /** Any single byte, such as an operator. */
    SINGLE("");

    private static final Map<String, Token> WORDS = new HashMap<>();

    static {
        for (Token token : values()) {
            if (token.compareTo(WHILE) <= 0) {
                WORDS.put(token.text, token);
            }
        }
    }

    /** The name in error messages. */
    final String text;

    Token(String text) {
        this.text = text;
    }

    /** Returns the token of a reserved word; NAME for any other word. */
    static Token ofWord(String word) {
        return WORDS.getOrDefault(word, NAME);
    }
}
