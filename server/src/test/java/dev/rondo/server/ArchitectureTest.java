package dev.rondo.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import dev.rondo.membership.bus.RareWarning;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;

/** Which package may use which: a reader who goes through them in this order meets nothing unexplained. */
@AnalyzeClasses(packages = "dev.rondo", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String SERVER = "dev.rondo.server.";

    @ArchTest
    static final ArchRule packagesUseOnlyThoseBelow = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ignoreDependency(DescribedPredicate.alwaysTrue(), equivalentTo(RareWarning.class))
            .layer("root")
            .definedBy("dev.rondo.server", SERVER + "settings..", SERVER + "process..")
            .layer("admin")
            .definedBy(SERVER + "admin..")
            .layer("console")
            .definedBy(SERVER + "console..")
            .layer("gateway")
            .definedBy(SERVER + "gateway..")
            .layer("cluster")
            .definedBy(SERVER + "cluster..")
            .layer("replication")
            .definedBy(SERVER + "replication", SERVER + "replication.large")
            .layer("streams")
            .definedBy(SERVER + "replication.stream..")
            .layer("info")
            .definedBy(SERVER + "info..")
            .layer("families")
            .definedBy(SERVER + "command.*..")
            .layer("dispatch")
            .definedBy(SERVER + "dispatch..")
            .layer("command")
            .definedBy(SERVER + "command")
            .layer("pubsub")
            .definedBy(SERVER + "pubsub..")
            .layer("security")
            .definedBy(SERVER + "security..")
            .layer("commit")
            .definedBy(SERVER + "commit..")
            .layer("script")
            .definedBy(SERVER + "script..")
            .layer("lua")
            .definedBy(SERVER + "lua..")
            .layer("disk")
            .definedBy(SERVER + "disk..")
            .layer("appendonly")
            .definedBy(SERVER + "appendonly..")
            .layer("persistence")
            .definedBy(SERVER + "persistence..")
            .layer("keyspace")
            .definedBy(SERVER + "keyspace..")
            .layer("type")
            .definedBy(SERVER + "type..")
            .layer("net")
            .definedBy(SERVER + "net..")
            .layer("resp")
            .definedBy(SERVER + "resp..")
            .layer("membership")
            .definedBy("dev.rondo.membership..")
            .whereLayer("root")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("admin")
            .mayOnlyBeAccessedByLayers("root")
            .whereLayer("console")
            .mayOnlyBeAccessedByLayers("root")
            .whereLayer("gateway")
            .mayOnlyBeAccessedByLayers("root")
            .whereLayer("cluster")
            .mayOnlyBeAccessedByLayers("root")
            .whereLayer("info")
            .mayOnlyBeAccessedByLayers("root")
            .whereLayer("replication")
            .mayOnlyBeAccessedByLayers("root", "cluster")
            .whereLayer("streams")
            .mayOnlyBeAccessedByLayers("cluster", "replication")
            .whereLayer("families")
            .mayOnlyBeAccessedByLayers("root")
            .whereLayer("dispatch")
            .mayOnlyBeAccessedByLayers("root", "gateway", "cluster", "info", "families")
            .whereLayer("command")
            .mayOnlyBeAccessedByLayers("root", "console", "gateway", "cluster", "info", "families", "dispatch")
            .whereLayer("membership")
            .mayOnlyBeAccessedByLayers("root", "gateway", "cluster", "replication", "streams")
            .whereLayer("pubsub")
            .mayOnlyBeAccessedByLayers("root", "gateway", "cluster", "info", "command", "dispatch", "families")
            .whereLayer("script")
            .mayOnlyBeAccessedByLayers("root", "cluster", "info", "command", "dispatch", "families")
            .whereLayer("lua")
            .mayOnlyBeAccessedByLayers("script")
            .whereLayer("commit")
            .mayOnlyBeAccessedByLayers("root", "disk", "cluster", "replication", "command", "dispatch", "families")
            .whereLayer("security")
            .mayOnlyBeAccessedByLayers("root", "console", "gateway", "info", "command", "dispatch", "families")
            .whereLayer("net")
            .mayOnlyBeAccessedByLayers(
                    "root",
                    "console",
                    "gateway",
                    "admin",
                    "cluster",
                    "info",
                    "command",
                    "dispatch",
                    "families",
                    "pubsub")
            .whereLayer("appendonly")
            .mayOnlyBeAccessedByLayers("disk")
            .whereLayer("disk")
            .mayOnlyBeAccessedByLayers("root", "info", "dispatch", "families")
            .whereLayer("keyspace")
            .mayOnlyBeAccessedByLayers(
                    "disk",
                    "root",
                    "gateway",
                    "cluster",
                    "replication",
                    "streams",
                    "info",
                    "command",
                    "dispatch",
                    "families",
                    "pubsub",
                    "commit")
            .whereLayer("type")
            .mayOnlyBeAccessedByLayers(
                    "disk",
                    "root",
                    "replication",
                    "streams",
                    "command",
                    "dispatch",
                    "families",
                    "persistence",
                    "keyspace",
                    "pubsub",
                    "script",
                    "security");

    @ArchTest
    static final ArchRule noPackagesDependOnEachOther =
            slices().matching("dev.rondo.(**)").should().beFreeOfCycles();

    /** What two families share belongs to the package above them. */
    @ArchTest
    static final ArchRule familiesOfCommandsDontKnowOneAnother =
            slices().matching(SERVER + "command.(*)..").should().notDependOnEachOther();

    @ArchTest
    static final ArchRule dataTypesKnowNoNetworkNoClockAndNoThreads = noClasses()
            .that()
            .resideInAPackage(SERVER + "type..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.netty..", "java.util.concurrent..", "java.time..", "java.net..", "java.nio.channels..");

    @ArchTest
    static final ArchRule onlyTheNetworkSideKnowsNetty = noClasses()
            .that()
            .resideOutsideOfPackages(SERVER + "net..", SERVER + "transport..", SERVER + "admin..", SERVER + "console..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule onlyTheBusKnowsJGroups = noClasses()
            .that()
            .resideOutsideOfPackage("dev.rondo.membership.bus..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.jgroups..");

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
            .because("RareWarning is there for them");

    /** Nodes run without JUnit. */
    @ArchTest
    static final ArchRule onlyItsExtensionKnowsJUnit = noClasses()
            .that()
            .resideOutsideOfPackage(SERVER + "junit..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.junit..", SERVER + "junit..");

    /** Without a seed, clients could choose bytes that all have the same hash, and stop an event loop with them. */
    @ArchTest
    static final ArchRule bytesOfClientsAreHashedWithASeed = noClasses()
            .should()
            .callMethod(Arrays.class, "hashCode", byte[].class)
            .orShould()
            .callMethod(ByteBuffer.class, "hashCode")
            .because("keyspace.Key and type.HashTable are there for them");

    @ArchTest
    static final ArchRule noTableIsKeyedByBuffers = noFields()
            .should(ArchConditions.be(
                    DescribedPredicate.describe("in a map or set of byte buffers", ArchitectureTest::isTableOfBuffers)))
            .because("keyspace.Key and type.HashTable are there for them");

    private static boolean isTableOfBuffers(JavaField field) {
        boolean isTable = field.getRawType().isAssignableTo(Map.class)
                || field.getRawType().isAssignableTo(Set.class);
        return isTable
                && field.getType().getAllInvolvedRawTypes().stream()
                        .anyMatch(type -> type.isEquivalentTo(ByteBuffer.class));
    }
}
