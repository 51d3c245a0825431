package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The cache of a web framework. Its script answers "put KEY...", "get KEY..." and "clear". A value equals its key. */
record Cache(ClientScript script) implements Application {
    @Override
    public void begin() {
        assertEquals("OK", script.ask("put apple pear"));
        assertEquals("apple pear", script.ask("get apple pear plum"));
    }

    @Override
    public void resume() {
        assertEquals("OK", script.ask("put plum"));
        assertEquals("apple pear plum", script.ask("get apple pear plum"));
        assertEquals("OK", script.ask("clear"));
    }

    @Override
    public void finish() {
        assertEquals("", script.ask("get apple pear plum"));
    }

    @Override
    public void close() {
        script.close();
    }
}
