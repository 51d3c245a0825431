package dev.rondo.server.dispatch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.PlainNode;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.command.Errors;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.process.SeparateJvm;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large allocations that really fail, each in a JVM with a small heap. */
class FullHeapTest {
    @TempDir
    Path folder;

    /** Nearly all of the heap is old space, so that the largest possible array is predictable. */
    private void run(Class<?> program, String heap) throws IOException, InterruptedException {
        String classPath = System.getProperty("java.class.path");
        SeparateJvm.assertSucceeds(program, classPath, folder, "-XX:+UseSerialGC", "-Xmn4m", "-Xmx" + heap);
    }

    @Test
    void effectsThatCouldNotGrowTryItAgain() throws IOException, InterruptedException {
        run(ManyEffects.class, "32m");
    }

    @Test
    void aWaitingClientGetsAnErrorIfItsReplyCannotBeCopied() throws IOException, InterruptedException {
        run(LargeRead.class, "185m");
    }

    /** The heap has room for the larger array of commands, but not for that of versions. */
    public static final class ManyEffects {
        private ManyEffects() {}

        public static void main(String[] arguments) {
            Effects effects = new Effects();
            byte[][] command = {};
            for (int failures = 0; failures < 2; ) {
                try {
                    effects.add(command);
                } catch (OutOfMemoryError e) {
                    failures++;
                }
            }
        }
    }

    /** The heap has room for a stream of 64 MB and for a reply with all of it, but not for a copy of the reply. */
    public static final class LargeRead {
        private LargeRead() {}

        public static void main(String[] arguments) {
            try (PlainNode node = new PlainNode()) {
                WireClient writer = node.connect();
                String value = "x".repeat(64_000);
                for (int i = 0; i < 1000; i++) {
                    writer.call("XADD", "prepared", "*", "field", value);
                }
                WireClient waiting = node.connect();
                waiting.send("XREAD", "BLOCK", "0", "STREAMS", "stream", "0");
                await().until(() -> isAnyoneWaiting(writer));

                assertEquals("OK", writer.call("RENAME", "prepared", "stream"));
                assertEquals(new Err(Errors.HEAP_EXHAUSTED), waiting.read());
            }
        }

        private static boolean isAnyoneWaiting(WireClient client) {
            return String.valueOf(client.call("INFO", "clients")).contains("blocked_clients:1");
        }
    }
}
