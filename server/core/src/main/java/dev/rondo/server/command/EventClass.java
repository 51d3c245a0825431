package dev.rondo.server.command;

/** The classes of keyspace events, with their letters in {@code notify-keyspace-events}. */
public enum EventClass {
    GENERIC('g'),
    STRING('$'),
    LIST('l'),
    SET('s'),
    HASH('h'),
    ZSET('z'),
    EXPIRED('x'),
    EVICTED('e'),
    STREAM('t'),
    MODULE('d'),
    ARRAY('a'),
    NEW('n'),
    OVERWRITTEN('o'),
    TYPE_CHANGED('c'),
    KEY_MISS('m');

    private final char letter;

    EventClass(char letter) {
        this.letter = letter;
    }

    char letter() {
        return letter;
    }
}
