package dev.rondo.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import dev.rondo.server.config.Form;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.types.BuiltIns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.slf4j.Logger;

/** Which package may use which: a reader who goes through them in this order meets nothing unexplained. */
@ArchTag("slow")
@AnalyzeClasses(packages = "dev.rondo", importOptions = ArchitectureTest.MainCode.class)
class ArchitectureTest {
    private static final String SERVER = "dev.rondo.server.";

    static final class MainCode implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/") && !location.contains("-tests.jar");
        }
    }

    /**
     * A package may use only those of earlier lines. Packages of one line don't know one another. A name includes the
     * subpackages that are not listed themselves. Maven keeps lua, raft and membership free of all this.
     */
    private static final List<List<String>> LAYERS = List.of(
            // core
            List.of("resp", "jvm", "slab"),
            List.of("encoding", "file"),
            List.of("rdb", "request"),
            List.of("datatype"),
            List.of("memory"),
            List.of("keyspace"),
            List.of("commit"),
            List.of("command"),
            List.of("eviction", "replay"),
            // network
            List.of("net"),
            List.of("transport"),
            // engine
            List.of("acl", "pubsub", "metrics"),
            List.of("config", "client", "scripting"),
            List.of("dispatch"),
            List.of("command.connection", "command.migrate", "command.script", "command.admin", "console"),
            List.of("engine"),
            // persistence
            List.of("persistence"),
            List.of("backup"),
            // replication
            List.of("replication", "psync", "state", "replicated"),
            List.of("cluster"),
            // Only the assembly knows these, and so the rest knows data types only through their seam.
            List.of("types", "modules", "consensus", "gateway", "relay", "metrics.node"),
            List.of("migration"),
            List.of("bootstrap"),
            List.of(""), // the public API
            List.of("cli"));

    @ArchTest
    static void packagesUseOnlyThoseBelow(JavaClasses classes) {
        List<String> upward = new ArrayList<>();
        for (JavaClass origin : classes.that(resideInAPackage(SERVER + "."))) {
            String from = partOf(origin);
            int layer = layerOf(from);
            for (Dependency use : origin.getDirectDependenciesFromSelf()) {
                JavaClass target = use.getTargetClass();
                if (target.getName().startsWith(SERVER)
                        && !partOf(target).equals(from)
                        && layerOf(partOf(target)) >= layer) {
                    upward.add(use.getDescription());
                }
            }
        }
        assertEquals(List.of(), upward);
    }

    private static String partOf(JavaClass type) {
        String name = (type.getPackageName() + ".").substring(SERVER.length());
        return LAYERS.stream()
                .flatMap(List::stream)
                .filter(part -> name.startsWith(part + "."))
                .max(Comparator.comparingInt(String::length))
                .orElse(name);
    }

    private static int layerOf(String part) {
        return IntStream.range(0, LAYERS.size())
                .filter(layer -> LAYERS.get(layer).contains(part))
                .findAny()
                .orElseThrow(() -> new AssertionError("This package has no layer: " + part));
    }

    @ArchTest
    static final ArchRule theRootPackageHasOnlyThePublicApi = classes()
            .that()
            .resideInAPackage("dev.rondo.server")
            .and()
            .areTopLevelClasses()
            .should()
            .haveNameMatching(".*\\.(RondoServer|RondoServerBuilder|LocalCluster|TestClock|package-info)");

    @ArchTest
    static final ArchRule onlyTheAssemblyAsksForTheForm = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "dev.rondo.server.bootstrap..", "dev.rondo.server.cli..", "dev.rondo.server.config")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Form.class);

    @ArchTest
    static final ArchRule onlyAStartAndARecoveryMigrate = noClasses()
            .that()
            .resideOutsideOfPackages(SERVER + "migration", SERVER + "bootstrap.recovery")
            .and()
            .haveNameNotMatching(".*\\.(bootstrap\\.NodeLifecycle|cli\\.Recover)")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(SERVER + "migration");

    @ArchTest
    static final ArchRule thePlannerKnowsNoNetwork = noClasses()
            .that()
            .resideInAPackage("dev.rondo.membership.placement..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("dev.rondo.membership.bus..", "dev.rondo.membership.security..");

    @ArchTest
    static final ArchRule aSessionKnowsNoConnection = noClasses()
            .that()
            .resideInAPackage(SERVER + "client.session..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(SERVER + "net..", SERVER + "client");

    @ArchTest
    static final ArchRule onlyScriptingKnowsLua = noClasses()
            .that()
            .resideOutsideOfPackages("dev.rondo.lua..", SERVER + "scripting..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.rondo.lua..");

    @ArchTest
    static final ArchRule noPackagesDependOnEachOther =
            slices().matching("dev.rondo.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule dataTypesKnowNoNetworkNoClockAndNoThreads = noClasses()
            .that()
            .resideInAnyPackage(SERVER + "types..", SERVER + "modules..", SERVER + "encoding..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.netty..", "java.util.concurrent..", "java.time..", "java.net..", "java.nio.channels..");

    @ArchTest
    static final ArchRule onlyTheNetworkSideKnowsNetty = noClasses()
            .that()
            .resideOutsideOfPackages(SERVER + "net..", SERVER + "transport..", SERVER + "console..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule onlyOneClassMakesTlsHandlers = noClasses()
            .that()
            .doNotHaveSimpleName("TlsHandlers")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it makes an SslHandler",
                    access -> access.getTarget()
                            .getFullName()
                            .matches("io\\.netty\\.handler\\.ssl\\.(\\w+Handler\\.<init>|\\w+\\.newHandler).*")));

    @ArchTest
    static final ArchRule onlyTheBusKnowsJGroups = noClasses()
            .that()
            .resideOutsideOfPackage("dev.rondo.membership.bus..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.jgroups..");

    @ArchTest
    static final ArchRule commandsKnowKeysOnlyByTheirNames = noClasses()
            .that()
            .resideInAnyPackage(SERVER + "types..", SERVER + "modules..")
            .should()
            .callMethod(Entry.class, "key")
            .because("a stored key includes its database; Entry.name is for replies and effects");

    @ArchTest
    static final ArchRule whoeverReadsValuesKnowsThoseOfModules =
            noClasses().should().getField(BuiltIns.class, "TYPES").because("bootstrap.AllTypes is there for them");

    /** Claims lives for one command, and a slot drops its UnpackedEntries when it is unlocked. */
    @ArchTest
    static final ArchRule noFieldKeepsAnEntry = noFields()
            .that()
            .areDeclaredInClassesThat()
            .haveNameNotMatching(".*\\.(Claims|UnpackedEntries)")
            .and()
            .areNotStatic()
            .should(ArchConditions.be(
                    DescribedPredicate.describe("a place for entries", ArchitectureTest::keepsEntries)))
            .because("an entry is valid only while its slot is locked; keep its key instead");

    private static boolean keepsEntries(JavaField field) {
        return !field.getRawType().getPackageName().equals("java.util.function")
                && field.getType().getAllInvolvedRawTypes().stream().anyMatch(type -> type.isEquivalentTo(Entry.class));
    }

    /** Anybody can open connections without end. The listener logs only when the node stops. */
    @ArchTest
    static final ArchRule connectionsCantFillTheLog = noClasses()
            .that()
            .resideInAnyPackage(SERVER + "net..", SERVER + "console..")
            .and()
            .doNotHaveSimpleName("Listener")
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "it logs above the level debug",
                    call -> call.getTargetOwner().isEquivalentTo(Logger.class)
                            && Set.of("info", "warn", "error").contains(call.getName())))
            .because("RateLimitedWarning is there for them");

    /** Without a seed, clients could choose bytes that all have the same hash, and stop an event loop with them. */
    @ArchTest
    static final ArchRule bytesOfClientsAreHashedWithASeed = noClasses()
            .should()
            .callMethod(Arrays.class, "hashCode", byte[].class)
            .orShould()
            .callMethod(ByteBuffer.class, "hashCode")
            .because("keyspace.Key and encoding.HashTable are there for them");

    @ArchTest
    static final ArchRule noTableIsKeyedByBuffers = noFields()
            .should(ArchConditions.be(
                    DescribedPredicate.describe("in a map or set of byte buffers", ArchitectureTest::isTableOfBuffers)))
            .because("keyspace.Key and encoding.HashTable are there for them");

    private static boolean isTableOfBuffers(JavaField field) {
        boolean isTable = field.getRawType().isAssignableTo(Map.class)
                || field.getRawType().isAssignableTo(Set.class);
        return isTable
                && field.getType().getAllInvolvedRawTypes().stream()
                        .anyMatch(type -> type.isEquivalentTo(ByteBuffer.class));
    }
}
