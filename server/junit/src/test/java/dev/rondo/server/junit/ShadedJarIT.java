package dev.rondo.server.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.LocalCluster;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** The jar as users get it. */
@Tag("slow")
class ShadedJarIT {
    private static final int SERVERS = 200;

    private static Path originOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    @Test
    void nothingInItCanClashWithAnotherJar() throws Exception {
        String own = "dev/rondo/.*|rondo-[^/]*|META-INF/(MANIFEST.MF|spring.factories|[^/]*(LICENSE|NOTICE)[^/]*)";
        try (ZipFile jar = new ZipFile(originOf(RondoTest.class).toFile())) {
            List<String> names = jar.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
            assertTrue(names.contains("dev/rondo/shaded/io/netty/channel/IoHandler.class"));
            assertEquals(
                    List.of(),
                    names.stream()
                            .filter(name -> !name.matches(own) || name.endsWith(".so"))
                            .toList());
        }
    }

    /** A new version of a library can need a newer Java than the projects of users have. */
    @Test
    void java25CanLoadAllItsClasses() throws Exception {
        try (ZipFile jar = new ZipFile(originOf(RondoTest.class).toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(".class")) {
                    ClassModel type =
                            ClassFile.of().parse(jar.getInputStream(entry).readAllBytes());
                    assertTrue(type.majorVersion() <= ClassFile.JAVA_25_VERSION, entry.getName());
                }
            }
        }
    }

    @Test
    void itRunsAllFormsAndManyServersInASmallJvmWithOnlySlf4j(@TempDir Path folder) throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        Path log = folder.resolve("log");
        String classPath = String.join(
                File.pathSeparator,
                originOf(RondoTest.class).toString(),
                originOf(Logger.class).toString(),
                originOf(Program.class).toString());
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + temporary,
                        "-Djgroups.bind_port=1", // meant for the user's own JGroups
                        "-cp",
                        classPath,
                        Program.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertTrue(jvm.waitFor(5, TimeUnit.MINUTES), "the JVM ends by itself");
            assertEquals(0, jvm.exitValue(), Files.readString(log));
        } finally {
            jvm.destroyForcibly();
        }
        assertEquals(List.of(), List.of(temporary.toFile().list()));
    }

    static final class Program {
        private Program() {}

        public static void main(String[] args) throws Exception {
            for (int i = 0; i < SERVERS; i++) {
                use(LocalCluster.start(1, "cluster-enabled no"));
            }
            use(LocalCluster.start(2, "cluster-secret " + "s".repeat(32)));
            use(LocalCluster.start(2, "cluster-enabled no"));
        }

        private static void use(LocalCluster cluster) throws IOException {
            try (cluster;
                    Socket socket = new Socket(
                            InetAddress.getLoopbackAddress(),
                            cluster.primaryOf("k").port())) {
                String request = "JSON.SET k $ [1]\r\nEVAL \"redis.log(0, 'x') return 7\" 0\r\nQUIT\r\n";
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                String replies = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
                if (!replies.equals("+OK\r\n:7\r\n+OK\r\n")) {
                    throw new IllegalStateException(replies);
                }
            }
        }
    }
}
