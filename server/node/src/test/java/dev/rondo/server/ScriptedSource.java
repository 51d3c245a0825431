package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.resp.Ascii;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Plays a Redis primary, byte by byte as a test says. */
final class ScriptedSource implements AutoCloseable {
    private static final int TIMEOUT_MS = 60_000;

    private final ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final StringBuilder stream = new StringBuilder();
    private Socket replica = new Socket();

    ScriptedSource() throws IOException {
        server.setSoTimeout(TIMEOUT_MS);
    }

    String port() {
        return Integer.toString(server.getLocalPort());
    }

    /** Drops the replica, waits for the next PSYNC, and returns its offset. */
    private int accept() throws IOException {
        replica.close();
        replica = server.accept();
        replica.setSoTimeout(TIMEOUT_MS);
        BufferedReader in = new BufferedReader(new InputStreamReader(replica.getInputStream(), StandardCharsets.UTF_8));
        write("+OK\r\n+OK\r\n-ERR Unrecognized REPLCONF option: version\r\n");
        return Integer.parseInt(in.lines()
                .dropWhile(line -> !line.equals("PSYNC"))
                .skip(4)
                .findFirst()
                .orElseThrow());
    }

    void fullSync(String file) throws IOException {
        assertEquals(-1, accept());
        write("\n+FULLRESYNC id " + stream.length() + "\r\n\n$" + file.length() + "\r\n" + file);
    }

    void fullSync() throws IOException {
        fullSync("REDIS0009\377" + "\0".repeat(Long.BYTES));
    }

    void partialResync() throws IOException {
        int next = accept();
        write("+CONTINUE\r\n" + stream.substring(next - 1));
    }

    /** Blanks separate the words of a command. */
    void send(String... commands) throws IOException {
        int start = stream.length();
        Stream.of(commands).forEach(each -> stream.append(Ascii.string(WireClient.request(each.split(" ")))));
        write(stream.substring(start));
    }

    void write(String bytes) throws IOException {
        replica.getOutputStream().write(Ascii.bytes(bytes));
    }

    @Override
    public void close() throws IOException {
        replica.close();
        server.close();
    }
}
