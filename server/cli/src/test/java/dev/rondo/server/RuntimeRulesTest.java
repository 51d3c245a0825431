package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The ways around the {@link NodeRuntime}. Each would make a simulation hang, or differ from run to run. An exception
 * is code that no simulation runs (JGroups, TLS, the console, Unix sockets, REPLICAOF), or that only reports on the
 * JVM. The maximum heap and the number of processors are free to use, because the flags of the simulator fix them.
 * SnapshotLoader waits through the runtime, but in a lambda.
 */
@ArchTag("slow")
@AnalyzeClasses(packages = "dev.rondo", importOptions = ArchitectureTest.MainCode.class)
class RuntimeRulesTest {

    /** The runtime itself, the tools and the entry points, none of which run in the simulator. */
    private static final Pattern OUTSIDE =
            Pattern.compile("dev\\.rondo\\.(runtime\\.|server\\.cli\\.|server\\.[A-Z]).*");

    /**
     * @param members matches {@code Owner.name(ParameterType,...)}, with the package of the owner only. If the member
     *     is not just referred to, "called" follows
     * @param exceptions the top-level classes that may break the rule
     */
    private record Rule(String instead, Pattern members, Set<String> exceptions) {

        static Rule use(String instead, String... members) {
            return new Rule(instead, Pattern.compile("(" + String.join("|", members) + ").*"), Set.of());
        }

        Rule except(String names) {
            return new Rule(instead, members, Set.of(names.split(" ")));
        }
    }

    private static final List<Rule> RULES = List.of(
            Rule.use(
                            "the clocks of the runtime",
                            "java.lang.System.(nanoTime|currentTimeMillis)",
                            "java.time.\\w+.(now|system)",
                            "java.util.Date.<init>\\(\\)")
                    .except("SeedDiscovery"),
            Rule.use(
                            "the random numbers of the runtime",
                            "java.util.(Splittable)?Random.<init>\\(\\)",
                            "java.util.concurrent.ThreadLocalRandom",
                            "java.util.Collections.shuffle\\(List\\)",
                            "java.util.UUID.randomUUID",
                            "java.security.SecureRandom.(<init>|getInstance)",
                            "java.lang.(Strict)?Math.random")
                    .except("Cookie FreePorts SeededHash Sessions UnixSocket"),
            Rule.use(
                            "the threads of the runtime",
                            "java.lang.Thread.<init>",
                            "java.util.Timer",
                            "java.util.concurrent.(Executors.new|\\w*ThreadPoolExecutor.<init>|ForkJoinPool)",
                            "java.util.concurrent.Complet\\w+.\\w+Async\\((?!.*Executor)",
                            "java.util.[\\w.]+.parallel",
                            "io.netty.[\\w.]+(EventLoopGroup|EventExecutor).<init>")
                    .except("BusServerSocket BusSocket ClientTls ControlSender Endpoint SystemSockets TlsAcceptor"),
            Rule.use(
                    "the timers of the runtime, because the thread of the JDK's timers never ends",
                    "java.util.concurrent.CompletableFuture.(orTimeout|completeOnTimeout|delayedExecutor)"),
            Rule.use(
                            "the waits of the runtime",
                            "java.lang.Thread.(sleep|join)",
                            "[\\w.$]+\\.wait\\((long)?\\)",
                            "java.util.concurrent.TimeUnit.(sleep|timed)",
                            "java.util.concurrent.locks.(LockSupport.park|Condition|\\w+.tryLock\\(long)",
                            "java.util.concurrent.(CountDownLatch.await\\(\\)|Semaphore.acquire)",
                            "java.util.concurrent.\\w+.(await\\w*|tryAcquire|poll|offer)\\(.*TimeUnit\\) called",
                            "io.netty.[\\w.]+.await\\w*\\(long.* called",
                            "java.util.concurrent.\\w*Future.(get\\(|join)",
                            "java.util.concurrent.\\w*Blocking\\w+.(take|put)",
                            "io.netty.[\\w.]+(Future|Promise).(sync|await\\(\\)|awaitUninterruptibly\\(\\)|get\\()")
                    .except("BusServerSocket BusSocket RestartingThreads SeedDiscovery SnapshotLoader UnixSocket"),
            Rule.use(
                            "the heap and the process of the runtime",
                            "java.lang.Runtime.(free|total)Memory",
                            "java.lang.System.gc",
                            "java.lang.ProcessHandle.current",
                            "java.lang.management.ManagementFactory")
                    .except("Background GcPacing HeapTrimmer JvmOptions LiveConfig Logfmt MemoryCommands"
                            + " PidFile ProcessMetrics ScriptMemory Syslog Watchdog"),
            Rule.use(
                            "a path from the configuration, which carries its file system",
                            "java.nio.file.(Path.of|Paths.get|Path.toFile|FileSystems)",
                            "java.io.(File|RandomAccessFile|File\\w+Stream|FileReader|FileWriter).<init>")
                    .except(
                            "Background Config ConfigReader Folders ServerArguments UnixSocket UserBarrier ValueParsers"),
            Rule.use("Folders.create, which syncs the name", "java.nio.file.Files.createDirector")
                    .except("DiskFolder Folders UnixSocket"),
            Rule.use(
                            "Sockets",
                            "java.net.(Server)?Socket.<init>",
                            "java.nio.channels.(Server)?SocketChannel.open",
                            "io.netty.bootstrap.(Server)?Bootstrap.<init>")
                    .except("BusServerSocket BusSocket BusSocketFactory BusStack FreePorts ReplicaLink"
                            + " SocketOwners Sockets SystemSockets UnixSocket"),
            Rule.use(
                    "Copies, because the order of these collections differs between JVMs",
                    "java.util.(Set|Map).copyOf",
                    "java.util.stream.Collectors.toUnmodifiable(Set|Map)"),
            Rule.use(
                            "what the constructor gets",
                            "dev.rondo.[\\w.]+\\.(NodeRuntime|Sockets|Platform|UserBarrier).system\\(")
                    .except("BusServerSocket BusSocket BusSocketFactory Endpoint Platform PortProbe RestartingThreads"
                            + " SeedDiscovery SystemSockets"));

    @ArchTest
    static void onlyTheNamedClassesGoAroundTheRuntime(JavaClasses classes) {
        for (Rule rule : RULES) {
            List<JavaAccess<?>> uses = classes.stream()
                    .filter(type -> !OUTSIDE.matcher(type.getName()).matches())
                    .flatMap(type -> usesOf(rule, type).stream())
                    .toList();
            String unknown = uses.stream()
                    .filter(use -> !rule.exceptions.contains(topName(use)))
                    .map(JavaAccess::getDescription)
                    .collect(Collectors.joining("\n"));
            assertEquals("", unknown, "Use " + rule.instead);
            assertEquals(
                    new TreeSet<>(rule.exceptions),
                    uses.stream().map(RuntimeRulesTest::topName).collect(Collectors.toCollection(TreeSet::new)),
                    "An exception is no longer needed");
        }
    }

    @ArchTest
    static void eachRuleCanFail(JavaClasses unused) {
        JavaClass offender = new ClassFileImporter().importClass(Offender.class);
        assertEquals(
                List.of(),
                RULES.stream().filter(rule -> usesOf(rule, offender).isEmpty()).toList());
    }

    private static List<JavaAccess<?>> usesOf(Rule rule, JavaClass type) {
        return type.getCodeUnitAccessesFromSelf().stream()
                .filter(use -> rule.members
                        .matcher(use.getTargetOwner().getName() + "." + use.getName()
                                + use.getTarget().getRawParameterTypes().stream()
                                        .map(JavaClass::getSimpleName)
                                        .collect(Collectors.joining(",", "(", ")"))
                                + (use instanceof JavaCall ? " called" : ""))
                        .matches())
                .collect(Collectors.toList());
    }

    private static String topName(JavaAccess<?> use) {
        return use.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", "");
    }

    static final class Offender {
        List<Object> breakAllRules() throws IOException, InterruptedException {
            new CountDownLatch(1).await();
            LongSupplier clock = System::nanoTime;
            return List.of(
                    clock,
                    new Random(),
                    new Thread(() -> {}),
                    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS),
                    Runtime.getRuntime().freeMemory(),
                    Files.createDirectory(Path.of("folder")),
                    new Socket(),
                    Set.copyOf(List.of()),
                    NodeRuntime.system());
        }
    }
}
