package dev.rondo.server.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("slow")
class UnreachableNodeTest {
    @Test
    void theCheckWaitsForANodeThatDoesNotListenYet() throws Exception {
        try (Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            long startNs = System.nanoTime();

            String output = failureOf(bound.getLocalPort(), "check --wait 2");

            assertTrue(System.nanoTime() - startNs >= TimeUnit.SECONDS.toNanos(2));
            assertTrue(output.contains("cannot connect"), output);
        }
    }

    @Test
    void aPortThatClosesAtOnceMayNeedTls() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<String> tool = new FutureTask<>(() -> failureOf(port.getLocalPort(), "nodes"));
            new Thread(tool).start();
            try (Socket accepted = port.accept()) {
                accepted.getInputStream().read();
                accepted.shutdownOutput();

                assertTrue(tool.get().contains("add --tls"), tool.get());
            }
        }
    }

    private static String failureOf(int port, String action) throws Exception {
        String[] words = ("--node 127.0.0.1:" + port + " " + action).split(" ", -1);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        assertEquals(1, Admin.run(new CommandLine(Admin.spec()).parseArgs(words), out, out));
        return bytes.toString(UTF_8);
    }
}
