package dev.rondo.server.dispatch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.SeparateJvm;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.command.Errors;
import dev.rondo.server.commit.Effects;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Heaps that really get full, each in a JVM of its own. */
@Tag("slow")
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

    @Test
    void valuesThatLeaveGapsInTheHeapAreRefusedInTime() throws IOException, InterruptedException {
        String classPath = System.getProperty("java.class.path");
        SeparateJvm.assertSucceeds(AwkwardSizes.class, classPath, folder, "-XX:+UseG1GC", "-Xmx96m");
        if (hasShenandoah()) {
            for (String pages : List.of("-XX:-UseTransparentHugePages", "-XX:+UseTransparentHugePages")) {
                SeparateJvm.assertSucceeds(
                        AwkwardSizes.class, classPath, folder, "-XX:+UseShenandoahGC", pages, "-Xmx96m");
            }
        }
    }

    @Test
    void evictionKeepsPaceWhenLargeValuesReplaceSmallOnes() throws IOException, InterruptedException {
        run(GrowingValues.class, "96m");
    }

    /** With the lowest tenacity, the usual time of a request is enough for only one key. */
    public static final class GrowingValues {
        private GrowingValues() {}

        public static void main(String[] arguments) {
            try (PlainEngine engine = new PlainEngine()) {
                WireClient client = engine.connect();
                assertEquals("OK", client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random"));
                assertEquals("OK", client.call("CONFIG", "SET", "maxmemory-eviction-tenacity", "0"));
                for (int i = 0; i < 6000; i++) {
                    assertEquals(10_000L, client.call("SETRANGE", "{a}small" + i, "9999", "x"));
                }
                String value = "x".repeat(500_000);
                for (int i = 0; i < 100; i++) {
                    client.call("MULTI");
                    client.call("SET", "{a}large" + i, value);
                    assertEquals(List.of("OK"), client.call("EXEC"));
                }
            }
        }
    }

    private static boolean hasShenandoah() throws IOException, InterruptedException {
        Process trial = SeparateJvm.java(List.of("-XX:+UseShenandoahGC", "-version"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return trial.waitFor() == 0;
    }

    /** Values of a little more than a third, a half or the whole of a region, which has 256 KB to 2 MB here. */
    public static final class AwkwardSizes {
        private AwkwardSizes() {}

        public static void main(String[] arguments) {
            try (PlainEngine engine = new PlainEngine()) {
                WireClient client = engine.connect();
                for (int bytes : new int[] {530_000, 135_000, 270_000, 360_000, 1_050_000}) {
                    String value = "x".repeat(bytes);
                    fill(client, number -> client.call("SET", number, value));
                }
                String value = "x".repeat(530_000);
                fill(client, number -> client.call("RPUSH", "list", value));
                fill(client, number -> client.call("HSET", "hash", number, value));
                fill(client, number -> client.call("SETRANGE", number, "270000", "x"));
            }
        }

        private static void fill(WireClient client, Function<String, @Nullable Object> write) {
            Object reply = null;
            int writes = 0;
            while (!(reply instanceof Err)) {
                reply = write.apply(Integer.toString(writes++));
            }
            assertEquals(new Err(Errors.OUT_OF_MEMORY), reply);
            assertTrue(writes > 20, writes + " writes");
            assertEquals("OK", client.call("FLUSHALL"));
        }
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
            try (PlainEngine engine = new PlainEngine()) {
                WireClient writer = engine.connect();
                String value = "x".repeat(64_000);
                for (int i = 0; i < 1000; i++) {
                    writer.call("XADD", "prepared", "*", "field", value);
                }
                WireClient waiting = engine.connect();
                waiting.send("XREAD", "BLOCK", "0", "STREAMS", "stream", "0");
                await().until(() -> isAnyoneWaiting(writer));

                assertEquals("OK", writer.call("RENAME", "prepared", "stream"));
                assertEquals(new Err(Errors.OUT_OF_MEMORY), waiting.read());
            }
        }

        private static boolean isAnyoneWaiting(WireClient client) {
            return String.valueOf(client.call("INFO", "clients")).contains("blocked_clients:1");
        }
    }
}
