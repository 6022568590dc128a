package io.weirlog.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.constructors;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.weirlog.cli.ProductClasses.subtypesOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.weirlog.cli.bench.BenchEndToEndCommand;
import io.weirlog.log.ContiguousBatches;
import io.weirlog.memory.FixedPool;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.request.RequestMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Holds the house together: who may know whom.
@Tag("slow")
class ArchitectureTest {
    private static final JavaClasses WEIRLOG = ProductClasses.load();

    /// So that no rule below holds only because it looked at nothing.
    @Test
    void allModulesAreLookedAt() {
        for (var name : List.of(
                "common",
                "record",
                "wire",
                "v1",
                "log",
                "replication",
                "metadata",
                "coordinator",
                "server",
                "kafka",
                "client",
                "mirror",
                "cli")) {
            assertTrue(
                    WEIRLOG.stream().anyMatch(one -> one.getPackageName().startsWith("io.weirlog." + name)),
                    () -> "no class of io.weirlog." + name);
        }
    }

    @Test
    void rulesSeeDependenciesOnClassesThatAreNotImported() {
        var stored = noClasses()
                .that()
                .resideInAPackage("io.weirlog.metadata.codec..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.weirlog.storage..");
        assertTrue(stored.evaluate(WEIRLOG).hasViolation(), "a generated message");
        var subtype = noClasses()
                .that()
                .haveFullyQualifiedName(BenchEndToEndCommand.class.getName())
                .should()
                .dependOnClassesThat(subtypesOf(Random.class));
        assertTrue(subtype.evaluate(WEIRLOG).hasViolation(), "ThreadLocalRandom is a Random");
    }

    @Test
    void dependenciesPointOneWay() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("foundation")
                .definedBy("io.weirlog.common..", "io.weirlog.record..", "io.weirlog.wire..", "io.weirlog.v1..")
                .layer("storage")
                .definedBy("io.weirlog.storage..", "io.weirlog.internal..")
                .layer("log")
                .definedBy("io.weirlog.log", "io.weirlog.log.storage", "io.weirlog.log.fault")
                .layer("log files")
                .definedBy("io.weirlog.log.inspect..")
                .layer("replication")
                .definedBy("io.weirlog.replication..")
                .layer("metadata")
                .definedBy(
                        "io.weirlog.metadata",
                        "io.weirlog.metadata.image..",
                        "io.weirlog.metadata.command..",
                        "io.weirlog.metadata.core..",
                        "io.weirlog.metadata.codec..",
                        "io.weirlog.metadata.quorum..",
                        "io.weirlog.metadata.ratis..")
                .layer("metadata files")
                .definedBy("io.weirlog.metadata.inspect..")
                .layer("coordinator")
                .definedBy("io.weirlog.coordinator..")
                .layer("server")
                .definedBy("io.weirlog.server..")
                .layer("kafka")
                .definedBy("io.weirlog.kafka..")
                .layer("client")
                .definedBy("io.weirlog.client..")
                .layer("mirror")
                .definedBy("io.weirlog.mirror..")
                .layer("cli")
                .definedBy("io.weirlog.cli..")
                .whereLayer("log files")
                .mayOnlyBeAccessedByLayers("cli")
                .whereLayer("log")
                .mayOnlyBeAccessedByLayers("replication", "server", "kafka", "mirror")
                .whereLayer("replication")
                .mayOnlyBeAccessedByLayers("server", "kafka")
                .whereLayer("metadata")
                .mayOnlyBeAccessedByLayers("server", "metadata files", "kafka", "mirror")
                .whereLayer("metadata files")
                .mayOnlyBeAccessedByLayers("cli", "server")
                .whereLayer("coordinator")
                .mayOnlyBeAccessedByLayers("server", "kafka", "mirror")
                .whereLayer("server")
                .mayOnlyBeAccessedByLayers("cli", "kafka", "mirror")
                .whereLayer("kafka")
                .mayOnlyBeAccessedByLayers("cli")
                .whereLayer("client")
                .mayOnlyBeAccessedByLayers("cli", "mirror")
                .whereLayer("mirror")
                .mayOnlyBeAccessedByLayers("cli")
                .whereLayer("cli")
                .mayNotBeAccessedByAnyLayer()
                // All imports build their batches with this class, which touches no log.
                .ignoreDependency(resideInAPackage("io.weirlog.cli.migrate"), equivalentTo(ContiguousBatches.class))
                .check(WEIRLOG);
    }

    /// A rule of layers would miss this: it protects only imported classes, and these messages are generated.
    @Test
    void onlyTheInsideOfANodeKnowsStoredAndInternalMessages() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.weirlog.storage..",
                        "io.weirlog.internal..",
                        "io.weirlog.log",
                        "io.weirlog.log.storage",
                        "io.weirlog.log.fault",
                        "io.weirlog.replication..",
                        "io.weirlog.metadata..",
                        "io.weirlog.mirror..",
                        "io.weirlog.server..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.weirlog.storage..", "io.weirlog.internal..")
                .check(WEIRLOG);
    }

    @Test
    void onlyOnePackageKnowsRatis() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.weirlog.metadata.ratis..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(WEIRLOG);
    }

    /// So a program without a bucket loads no class of the SDK.
    @Test
    void onlyOnePackageKnowsS3() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.weirlog.s3")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("software.amazon..", "io.weirlog.s3")
                .check(WEIRLOG);
    }

    /// Kafka promises nothing of its Java classes: a new version of them must not reach further than this.
    @Test
    void onlyOnePackageKnowsKafka() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.weirlog.kafka..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.kafka..")
                .check(WEIRLOG);
    }

    @Test
    void onlyTheCommandLineKnowsItsLibraries() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.weirlog.cli..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("picocli..", "me.tongfei.progressbar..", "ch.qos.logback..")
                .check(WEIRLOG);
    }

    /// The machine decides the same on every voter only if it sees nothing but its commands.
    @Test
    void theMetadataMachineIsPure() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.weirlog.metadata.core..", "io.weirlog.metadata.command..", "io.weirlog.metadata.image..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.io..",
                        "java.nio.file..",
                        "java.net..",
                        "java.util.concurrent..",
                        "org.slf4j..",
                        "io.grpc..")
                .orShould()
                .dependOnClassesThat(subtypesOf(Clock.class))
                .orShould()
                .callMethod(Instant.class, "now")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .check(WEIRLOG);
    }

    /// Every coordinator decides the same, and a simulation replays it, only if it sees nothing but its events.
    @Test
    void machinesOfCoordinatorsArePure() {
        noClasses()
                .that()
                .resideInAPackage("io.weirlog.coordinator..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.io..",
                        "java.nio.file..",
                        "java.net..",
                        "java.time..",
                        "java.util.concurrent..",
                        "java.util.random..",
                        "org.slf4j..",
                        "io.grpc..",
                        "io.weirlog.v1..",
                        "io.weirlog.storage..")
                .orShould()
                .dependOnClassesThat(resideInAPackage("com.google.protobuf..").and(not(equivalentTo(ByteString.class))))
                .orShould()
                .dependOnClassesThat(subtypesOf(Random.class))
                .orShould()
                .dependOnClassesThat(subtypesOf(Thread.class))
                .orShould()
                .callMethod(UUID.class, "randomUUID")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .check(WEIRLOG);
    }

    /// A simulation replays the mirror's decisions only if they depend on nothing but its events.
    @Test
    void theMachineOfTheMirrorIsPure() {
        noClasses()
                .that()
                .resideInAPackage("io.weirlog.mirror.core..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.io..",
                        "java.nio.file..",
                        "java.net..",
                        "java.util.concurrent..",
                        "java.util.random..",
                        "org.slf4j..",
                        "io.grpc..",
                        "io.weirlog.client..")
                .orShould()
                .dependOnClassesThat(subtypesOf(InstantSource.class))
                .orShould()
                .dependOnClassesThat(subtypesOf(Random.class))
                .orShould()
                .dependOnClassesThat(subtypesOf(Thread.class))
                .orShould()
                .callMethod(UUID.class, "randomUUID")
                .orShould()
                .callMethod(Instant.class, "now")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .check(WEIRLOG);
    }

    @Test
    void packagesFormNoCycles() {
        slices().matching("io.weirlog.(**)").should().beFreeOfCycles().check(WEIRLOG);
    }

    /// A split of the log or the client would make their internals public, so they are exempt.
    @Test
    void packagesHaveAtMostSixtyFiles() {
        var files = WEIRLOG.stream()
                .filter(JavaClass::isTopLevelClass)
                .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));
        var large = files.keySet().stream()
                .filter(name -> files.getOrDefault(name, 0L) > 60)
                .collect(Collectors.toSet());
        assertEquals(Set.of("io.weirlog.log", "io.weirlog.client"), large, files::toString);
    }

    /// The code that serves both protocols depends on neither, and neither protocol depends on the other.
    @Test
    void onlyTheNodeAndItsFrontEndsKnowTheGrpcServices() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.weirlog.server.grpc..", "io.weirlog.server.node", "io.weirlog.server.http")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.weirlog.server.grpc..")
                .check(WEIRLOG);
        noClasses()
                .that()
                .resideInAPackage("io.weirlog.kafka..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.weirlog.server.node..", "io.weirlog.server.http", "io.weirlog.server.status")
                .check(WEIRLOG);
    }

    /// So a test can put another disk behind the log.
    @Test
    void theDiskKnowsNoLog() {
        noClasses()
                .that()
                .resideInAPackage("io.weirlog.log.storage..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.weirlog.log")
                .check(WEIRLOG);
    }

    /// Each kind of coordinators knows what runs it, and not the other way round.
    @Test
    void coordinatorsRunWithoutKnowingOfWhat() {
        noClasses()
                .that()
                .resideInAPackage("io.weirlog.server.coordinator..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.weirlog.server.group..", "io.weirlog.server.transaction..", "io.weirlog.storage..")
                .check(WEIRLOG);
    }

    /// The simulator runs the hosts of partitions, too: they ask an `Execution` for threads and a clock for the
    /// time.
    @Test
    void partitionsTakeNoThreadsByThemselves() {
        noClasses()
                .that()
                .resideInAPackage("io.weirlog.replication..")
                .and()
                .haveNameNotMatching("io.weirlog.replication.(execution.*|sync.SyncGroup.*)")
                .should()
                .dependOnClassesThat(subtypesOf(Executors.class))
                .orShould()
                .callMethod(Thread.class, "ofPlatform")
                .orShould()
                .callMethod(Thread.class, "ofVirtual")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(CompletableFuture.class, "orTimeout", long.class, TimeUnit.class)
                .orShould()
                .callMethod(CompletableFuture.class, "delayedExecutor", long.class, TimeUnit.class)
                .check(WEIRLOG);
    }

    /// So each of them can be read, and tested, without those that use it.
    @Test
    void classesOfReplicationKnowEachOtherInOneDirection() {
        slices().assignedFrom(new SliceAssignment() {
                    @Override
                    public SliceIdentifier getIdentifierOf(JavaClass one) {
                        return one.getPackageName().startsWith("io.weirlog.replication")
                                ? SliceIdentifier.of(one.getName().replaceFirst("\\$.*", ""))
                                : SliceIdentifier.ignore();
                    }

                    @Override
                    public String getDescription() {
                        return "files of replication";
                    }
                })
                .should()
                .beFreeOfCycles()
                .check(WEIRLOG);
    }

    /// An executor silently cancels a periodic task that throws.
    @Test
    void onlyTheSchedulerRepeatsTasks() {
        assertEquals(Set.of("Scheduler"), Schedules.periodic(WEIRLOG));
    }

    /// A task that schedules its own next run needs `Scheduler.step`, unless it is no periodic task.
    @Test
    void tasksThatRescheduleThemselvesAreGuarded() {
        var exempt = Set.of(
                // Its periodic task repeats the same check.
                "BrokerLifecycleManager",
                // These retry or await a single operation.
                "ConfirmedReads",
                "CoordinatorCalls",
                "DelayedFetch",
                "LeaderQuery",
                "OwnRoom",
                "PartitionLogs",
                "PartitionStreams",
                "PendingAssignments",
                "ProposingClient",
                "Puts",
                "RelayedFetch",
                "RoutedTake",
                "SegmentAges",
                "VoterChanges",
                "WriteAppends");
        assertEquals(exempt, Schedules.unguardedLoops(WEIRLOG));
    }

    @Test
    void theClientUsesNeitherTheSchedulerNorThePools() {
        noClasses()
                .that()
                .resideInAnyPackage("io.weirlog.client..", "io.weirlog.record..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.weirlog.scheduler", "io.weirlog.memory")
                .check(WEIRLOG);
    }

    /// A pool that sizes or creates itself is missing from the node's ceiling.
    @Test
    void onlyThePlanDividesTheMemoryOfANode() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.weirlog.cli.migrate", "io.weirlog.client")
                .and()
                .doNotBelongToAnyOf(FixedPool.class)
                .should()
                .callMethod(Runtime.class, "maxMemory")
                .check(WEIRLOG);
        constructors()
                .that()
                .areDeclaredIn(RequestMemory.class)
                .should()
                .onlyBeCalled()
                .byClassesThat()
                .belongToAnyOf(MemoryPlan.class, RequestMemory.class)
                .check(WEIRLOG);
    }

    /// A node reads the time of day from its `ClusterClock`, which corrects a wrong clock of the machine (ADR 74).
    /// Clients, commands and the runner of tests have no such clock.
    @Test
    void nodesReadTheMachinesTimeOnlyWhereTheyMust() {
        var exempt = Set.of(
                // These build the corrected clock, and compare the machines' clocks.
                "ReplicationClock",
                "LiveConfig",
                "ClockWatch",
                "NodeApi",
                // A record's timestamp may fit either clock.
                "BatchAppends",
                // The JDK checks certificates by the machine's clock.
                "NodeTls",
                "TlsKeys",
                // It compares the time with a file's.
                "QuorumMeters",
                // The header `Date` shows the machine's time, as log messages do.
                "HttpConnection",
                // It works on the files of a stopped node.
                "SoleVoter");
        var reading = Pattern.compile("java\\.lang\\.System\\.currentTimeMillis\\(.*"
                + "|java\\.time\\.\\w+\\.(now|system\\w*|tick\\w+)\\((java\\.time\\.ZoneId)?\\)"
                + "|java\\.util\\.(Date\\.<init>\\(\\)|Calendar\\.getInstance.*)"
                + "|.*\\.(ReplicationClock|Time)\\.SYSTEM");
        var readers = WEIRLOG.stream()
                .filter(not(resideInAnyPackage(
                        "io.weirlog.client..",
                        "io.weirlog.cli..",
                        "io.weirlog.mirror..",
                        "io.weirlog.kafka.migrate",
                        "io.weirlog.pool")))
                .filter(one -> one.getAccessesFromSelf().stream()
                        .anyMatch(access -> reading.matcher(access.getTarget().getFullName())
                                .matches()))
                .map(one -> one.getName().replaceAll(".*\\.|\\$.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(new TreeSet<>(exempt), readers);
    }

    /// A broker never serves below the floor (ADR 123). The metadata machine still replays such levels.
    @Test
    void onlyTheMachineAndTheReaderOfBackupsKnowFeaturesUpToTheFloor() {
        var users = WEIRLOG.stream()
                .filter(not(resideInAPackage("io.weirlog.metadata.core")))
                .filter(one -> one.getFieldAccessesFromSelf().stream()
                        .filter(access -> access.getTargetOwner().isEquivalentTo(Feature.class))
                        .anyMatch(access -> Feature.valueOf(access.getName()).isIn(FeatureRange.FLOOR)))
                .map(JavaClass::getName)
                .toList();
        assertEquals(List.of("io.weirlog.server.backup.BackupTopics"), users);
    }

    /// That would evade the rule above. The compiler inlines constants, so this reads the sources.
    @Test
    void nobodyComparesAFeatureLevelWithANumber() throws IOException {
        var level = "[fF]eatureLevel(\\(\\))?";
        var number = "\\b(\\d+|[A-Z_]+_LEVEL)\\b";
        var comparison = Pattern.compile(
                level + "\\s*[<>]=?\\s*" + number + "|" + number + "\\s*[<>]=?\\s*[\\w.()]*" + level + "\\b");
        var comparing = new ArrayList<Path>();
        try (var api = Files.list(Path.of(".."))) {
            var others = Stream.of("log-engine", "metadata-raft", "replication").map(Path.of("../..")::resolve);
            var roots = Stream.concat(api, others).map(module -> module.resolve("src/main/java"));
            for (var root : roots.filter(Files::isDirectory).toList()) {
                try (var files = Files.walk(root)) {
                    for (var file : files.filter(Files::isRegularFile).toList()) {
                        if (comparison.matcher(Files.readString(file)).find()) {
                            comparing.add(file);
                        }
                    }
                }
            }
        }
        assertEquals(List.of(), comparing);
    }

    @Test
    void nobodySleeps() {
        noClasses().should().callMethod(Thread.class, "sleep", long.class).check(WEIRLOG);
    }

    /// Without the mark, the null checks of the build pass a package by.
    @Test
    void everyPackageIsCheckedForNulls() {
        classes()
                .that()
                .resideOutsideOfPackages("io.weirlog.v1..", "io.weirlog.storage..", "io.weirlog.internal..")
                .should(new BeInMarkedPackage(NullMarked.class))
                .check(WEIRLOG);
    }
}
