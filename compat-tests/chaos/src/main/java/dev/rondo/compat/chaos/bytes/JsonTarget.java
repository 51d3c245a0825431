package dev.rondo.compat.chaos.bytes;

import dev.rondo.server.resp.Ascii;
import java.util.Objects;
import java.util.stream.Stream;

/** The parsers of JSON. The first line of an input is a path, and the rest is a document. */
record JsonTarget(DataCommands commands) {
    void take(byte[] input) {
        String[] parts = Ascii.string(input).split("\n", 2);
        String path = parts[0];
        run("JSON.SET", "k", "$", "{\"a\":[1,\"b\",{\"a\":null}]}"); // stays if the document is invalid
        run("JSON.SET", "k", "$", parts[parts.length - 1]);
        run("JSON.RESP", "k", path);
        run("JSON.ARRINSERT", "k", path, "0", "1");
        run("JSON.MERGE", "k", path, "{\"a\":null,\"b\":[]}");
        String reply = run("JSON.GET", "k");
        String text = reply.substring(reply.indexOf('\n') + 1);
        ByteTargets.check(run("JSON.SET", "k", "$", text).startsWith("+OK"), "its own text is invalid");
        ByteTargets.check(run("JSON.GET", "k").equals(reply), "differs once it was written and read");
        run("JSON.DEL", "k", path);
    }

    private String run(String... words) {
        byte[][] arguments = Stream.of(words).map(Ascii::bytes).toArray(byte[][]::new);
        return Ascii.string(Objects.requireNonNull(commands.run(arguments)));
    }
}
