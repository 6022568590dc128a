package io.weirlog.cli;

import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.DirectoryRoom;
import io.weirlog.internal.v1.FullRoom;
import io.weirlog.internal.v1.RegistryVitals;
import io.weirlog.internal.v1.SubjectSize;
import io.weirlog.log.OffsetRange;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuotas.TopicLimit;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.balance.Obstacle;
import io.weirlog.replication.partition.ReplicaDamage;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.explain.finding.AccessFinding;
import io.weirlog.server.explain.finding.ArchiveFinding;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.GroupFinding;
import io.weirlog.server.explain.finding.HealFinding;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.finding.PartitionFinding.ReplicaTrouble;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.finding.QueueFinding;
import io.weirlog.server.explain.finding.QuotaFinding;
import io.weirlog.server.explain.finding.RecoveryFinding;
import io.weirlog.server.explain.finding.SetupFinding;
import io.weirlog.server.explain.finding.ThrottleFinding;
import io.weirlog.server.explain.finding.TransactionFinding;
import io.weirlog.server.metrics.SlowestAppends;
import io.weirlog.server.partition.RefusedAppends;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.status.FailedDirectory;
import io.weirlog.v1.ArchiveLoss;
import io.weirlog.v1.ArchiveRange;
import io.weirlog.v1.LetterObstacle;
import io.weirlog.v1.TransactionEnder;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// All that can be found, once at least.
final class SomeFindings {
    private static final BrokerId BROKER = new BrokerId(3);
    private static final List<Contact> CONTACTS = List.of(new Contact(BROKER, "node-1:7172", "Connection refused"));
    private static final Duration TIME = Duration.ofSeconds(90);

    private SomeFindings() {}

    /// @param name of a group, of a transactional id, and of a user
    static Stream<Finding> about(String topic, String name) {
        var partition = new PartitionName(topic, 7);
        return Stream.of(
                        cluster(topic, partition),
                        Stream.of(Obstacle.values())
                                .<Finding>map(why -> new HealFinding(BROKER, why, List.of(partition))),
                        Stream.of(PartitionFinding.Stopped.Reason.values())
                                .<Finding>map(why -> new PartitionFinding.Stopped(partition, Optional.empty(), why)),
                        partitions(partition, name),
                        quotas(topic, name),
                        groups(partition, name),
                        queues(partition, name),
                        transactions(partition, name),
                        access(topic, name))
                .flatMap(Function.identity());
    }

    private static Stream<Finding> cluster(String topic, PartitionName partition) {
        var room = DirectoryRoom.newBuilder()
                .setDirectory("/data")
                .setUsableBytes(1)
                .setTotalBytes(100)
                .setHoursToFull(2)
                .putLargestTopics(topic, 9)
                .build();
        return Stream.of(
                new ClusterFinding.NoActiveController(CONTACTS),
                new RecoveryFinding(Optional.empty(), List.of(BROKER), 1, Optional.empty()),
                new ClusterFinding.SilentControllers(List.of(1), 3, CONTACTS),
                new ClusterFinding.OutOfService(
                        BROKER,
                        Optional.empty(),
                        5,
                        CONTACTS,
                        Optional.of(new ClusterFinding.LostRack("a", true, Optional.of("b")))),
                new ClusterFinding.Silent(BROKER, CONTACTS),
                new ClusterFinding.LinkLate(
                        new BrokerId(7), BROKER, "node-1:7172", true, 9_000, "Connection refused", Optional.empty()),
                new ClusterFinding.LinkLate(
                        new BrokerId(7),
                        BROKER,
                        "node-1:7172",
                        true,
                        9_000,
                        "",
                        Optional.of(new ClusterFinding.LinkLate.Racks("a", "b", Set.of(BROKER)))),
                new ClusterFinding.Demoted(BROKER, false),
                new ClusterFinding.Demoted(BROKER, true),
                new ClusterFinding.OutOfService(
                        BROKER, Optional.empty(), 5, List.of(new Contact(BROKER, "n:1", "", true)), Optional.empty()),
                new ClusterFinding.TokenEnds("0123456789abcdef", "shop", Instant.EPOCH, false),
                new ClusterFinding.CertificateEnds(Optional.empty(), false, List.of(BROKER), Instant.EPOCH, false),
                new ClusterFinding.ReadsFail(
                        BROKER, List.of(partition), "java.io.IOException: Operation not permitted"),
                new ArchiveFinding.StoreFails(BROKER, "the bucket does not exist", Optional.empty()),
                new ArchiveFinding.Behind(topic, 1, Duration.ofHours(1), ""),
                new ArchiveFinding.FolderTaken("another history has written to the folder"),
                new ArchiveFinding.Lost(
                        topic,
                        ArchiveLoss.newBuilder()
                                .setOffsets(ArchiveRange.newBuilder().setEndOffset(9))
                                .setProblem("the store has no object o")
                                .build()),
                new ArchiveFinding.Unverified(topic, Duration.ofDays(1), "partition 0: the store is too slow"),
                new ArchiveFinding.SweepOverdue(BROKER, Duration.ofDays(1), "access denied"),
                new ArchiveFinding.CheckpointOverdue(BROKER, Duration.ofHours(1)),
                new SetupFinding.Underused(BROKER, 0, 9),
                new SetupFinding.ListenerMissing(BROKER, "kafka.port", List.of(BROKER)),
                new ClusterFinding.DirectoryFailed(
                        BROKER, new FailedDirectory("/data", "broken", false), Optional.empty(), Optional.empty()),
                new ClusterFinding.DirectoryLate(BROKER, "/data", 3_000),
                new ClusterFinding.DirectoryFull(BROKER, "/data", Optional.empty(), List.of("__offsets", topic)),
                new ClusterFinding.GroupsLoading(BROKER, 2, Optional.empty()),
                new ClusterFinding.ReplicasFlap(BROKER, 2),
                new ClusterFinding.DirectoryFills(BROKER, room),
                new ClusterFinding.OpenFilesNearLimit(BROKER, 9, 10),
                new ClusterFinding.RoomRunsOut(
                        BROKER,
                        FullRoom.newBuilder()
                                .setKey("-Xmx")
                                .setAdvice("delete topics")
                                .build()),
                new ClusterFinding.RegistryFills(
                        BROKER,
                        RegistryVitals.newBuilder()
                                .addLargestSubjects(SubjectSize.newBuilder().setSubject(topic))
                                .build()),
                new ClusterFinding.CompactionFails(BROKER, 1),
                new ClusterFinding.ScrubOverdue(BROKER, "/data", 15),
                new ClusterFinding.PeersRefused(BROKER, Map.of("batches", 1L)),
                new ClusterFinding.Restarts(BROKER, 4, Optional.empty()),
                new ClusterFinding.PlaintextAccepted(Map.of(TlsMode.ALLOW, List.of(BROKER)), Map.of("kafka", 2)),
                new ClusterFinding.VersionsDiffer(Map.of("1", List.of(BROKER), "2", List.of(BROKER))),
                new ClusterFinding.Needed(BROKER, List.of(partition), List.of(), List.of(partition)),
                new ClusterFinding.VoteNeeded(BROKER, List.of(1), CONTACTS));
    }

    private static Stream<Finding> partitions(PartitionName partition, String name) {
        var since = Instant.EPOCH;
        return Stream.of(
                new PartitionFinding.NoLeader(
                        partition, Optional.empty(), List.of(BROKER), List.of(BROKER), List.of(), Optional.of(BROKER)),
                new PartitionFinding.Damaged(
                        partition,
                        BROKER,
                        new ReplicaDamage(
                                List.of(OffsetRange.of(2, 9)), List.of(OffsetRange.of(4, 6)), List.of(BROKER)),
                        CONTACTS),
                new PartitionFinding.TooFewInSync(partition, Optional.empty(), 1, 2),
                new PartitionFinding.OutOfSync(
                        partition, BROKER, false, Optional.empty(), new ReplicaTrouble.Silent(CONTACTS)),
                new PartitionFinding.ReadersHeldBack(partition, Optional.empty(), 5, Optional.of(name), 99, since),
                new PartitionFinding.ReadersHeldBack(partition, Optional.empty(), 5, Optional.empty(), 99, since),
                new PartitionFinding.AppendsRefused(
                        partition, BROKER, new RefusedAppends.Refusals(1, since, since, "DISK_FULL", "it is full")),
                new PartitionFinding.AppendTimes(
                        partition, BROKER, new SlowestAppends.Slowest(since, "a client", TIME, TIME, TIME, TIME)));
    }

    private static Stream<Finding> quotas(String topic, String name) {
        var topics = new CapacitySubject.Topics(topic);
        return Stream.of(
                new QuotaFinding(new TopicLimit(topics, CapacityKey.STORED_BYTES, 5, Optional.of(name)), 9),
                new ThrottleFinding(name, List.of("shop"), "requests_per_second", TIME, Optional.empty()));
    }

    private static Stream<Finding> groups(PartitionName partition, String name) {
        var behind = new GroupFinding.PartitionBehind(partition, 10, 5, TIME, Optional.of("m"));
        return Stream.of(
                new GroupFinding.RevocationPending(
                        name, "m", List.of(partition), Optional.empty(), TIME, TIME, List.of()),
                new GroupFinding.Rebalances(name, "it began", List.of(), Optional.empty(), Optional.empty()),
                new GroupFinding.WithoutMembers(name, Optional.empty(), 5),
                new GroupFinding.Behind(name, List.of(behind), 0, Optional.empty()),
                new GroupFinding.Stuck(name, List.of(behind), Optional.empty()),
                new GroupFinding.RecordsLost(name, List.of(partition), 140),
                new GroupFinding.NoCoordinator(name, "nobody answers"));
    }

    private static Stream<Finding> transactions(PartitionName partition, String name) {
        return Stream.of(
                new TransactionFinding.Open(name, Optional.empty(), List.of(partition), Optional.empty()),
                new TransactionFinding.Ending(name, Optional.empty(), true, List.of(partition)),
                new TransactionFinding.Aborted(name, Optional.empty(), TransactionEnder.TRANSACTION_ENDER_TIMEOUT),
                new TransactionFinding.NoCoordinator(name, "nobody answers"));
    }

    private static Stream<Finding> access(String topic, String name) {
        return Stream.concat(
                Stream.of(
                        new AccessFinding.Denied(
                                name,
                                rule(ResourcePattern.literal(ResourceType.TOPIC, topic), name, Operation.READ, false)),
                        new AccessFinding.NoCredentials(name),
                        new AccessFinding.TokenExpired(name, "t1", Optional.empty())),
                // Whatever a rule can be about.
                Arrays.stream(ResourceType.values())
                        .flatMap(type -> type.operations().stream()
                                .map(operation -> new AccessFinding.RuleMissing(
                                        name, rule(resource(type, topic, name), "ann", operation, true), List.of()))));
    }

    private static ResourcePattern resource(ResourceType type, String topic, String name) {
        return switch (type) {
            case TOPIC -> ResourcePattern.literal(type, topic);
            case CLUSTER -> ResourcePattern.CLUSTER;
            case GROUP, TRANSACTIONAL_ID -> ResourcePattern.literal(type, name);
        };
    }

    private static AccessRule rule(ResourcePattern resource, String principal, Operation operation, boolean allow) {
        return new AccessRule(resource, principal, HostPattern.parse("10.0.0.0/8"), operation, allow);
    }

    private static Stream<Finding> queues(PartitionName partition, String name) {
        return Stream.of(
                new QueueFinding.MissingTopic(name, partition.topic(), true),
                new QueueFinding.Unreadable(name, partition, "no leader"),
                new QueueFinding.Full(name, 10, false),
                new QueueFinding.WithoutWorkers(name, 3),
                new QueueFinding.Behind(name, 3, 1, List.of(name), Optional.empty()),
                new QueueFinding.Paused(name),
                new QueueFinding.Retrying(name, 1, 2, 3),
                new QueueFinding.BlockedKey(name, partition, 5, 9),
                new QueueFinding.DeadJobs(name, 2, Optional.of(partition.topic())),
                new QueueFinding.DeadJobs(name, 2, Optional.empty()),
                new QueueFinding.LettersStuck(name, LetterObstacle.getDefaultInstance()),
                new QueueFinding.LettersStuck(
                        name,
                        LetterObstacle.newBuilder()
                                .setKind(LetterObstacle.Kind.KIND_NO_RECEIVER)
                                .build()),
                new QueueFinding.GoneJobs(name, 2),
                new QueueFinding.DeletedLetters(name, 2),
                new QueueFinding.Forbidden(name, partition.topic(), 2),
                new QueueFinding.Holds(name, name, Duration.ofDays(8), Optional.of("a disk of broker 1")),
                new QueueFinding.RetentionHeld(name, partition, 5, 1),
                new QueueFinding.NoCoordinator(name, "loading"));
    }
}
