package io.weirlog.simulation;

import io.weirlog.common.Durability;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.ListTrashRequest;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.TrashServiceGrpc;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/// Makes one mistake on a topic that has a writer and a group, and undoes it from the trash ([Variation#MISTAKES]).
///
/// The operator repeats the restore, without `accept_loss`, until each acknowledged record is in the topic or in a
/// copy. The topic always syncs its records, so no power failure excuses a loss.
final class SimMistakes implements Activity {
    private static final String NAME = SimDeletedTopics.PREFIX + "mistaken";
    private static final int RECORDS_BEFORE_MISTAKE_MIN = 3;

    private enum Kind {
        DELETED_TOPIC,
        LOWERED_RETENTION,
        DELETED_RECORDS,
        /// The safe defaults prevent this mistake.
        TIMES_IN_SECONDS
    }

    private final ClusterSim cluster;
    private final SimWorld world;
    private final Random random;
    private final SimCaller caller;
    private final SimLedger ledger;
    private final SimLedgerGroup group;
    private final SimInternalTopic offsets;
    private final Kind kind;
    private final long mistakeMicros;

    private final Set<TopicId> comparedCopies = new HashSet<>();
    private final Set<Long> restored = new HashSet<>();
    private Optional<String> unfinished = Optional.of("the mistake is not made yet");
    private boolean stopped;
    private boolean hasWriterEnded;

    SimMistakes(ClusterSim cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random("mistakes");
        this.caller = new SimCaller(cluster, random);
        this.ledger = new SimLedger(new SimInternalTopic(cluster, NAME, new TopicId(new UUID(29, 1))), caller);
        this.group = new SimLedgerGroup(ledger, caller);
        this.offsets = new SimInternalTopic(cluster, InternalTopics.OFFSETS, SimGroups.TOPIC);
        this.kind = Kind.values()[random.nextInt(Kind.values().length - (cluster.plan.becomesSafe() ? 1 : 0))];
        this.mistakeMicros = random.nextLong(cluster.plan.calmMicros() * 2 / 3);
    }

    @Override
    public void setUp() {
        if (image().topic(offsets.name()).isEmpty()) {
            offsets.create();
        }
        ledger.create(
                cluster.plan.durability() == Durability.FSYNC
                        ? Map.of()
                        : Map.of(TopicConfigs.DURABILITY, Durability.FSYNC.configValue()));
    }

    @Override
    public Stream<TopicPartition> partitions() {
        return kind == Kind.DELETED_TOPIC ? Stream.empty() : Stream.of(ledger.id);
    }

    @Override
    public void start() {
        cluster.clients.spawn(this::write);
        cluster.clients.spawn(() -> {
            for (; !stopped && exists(); pause()) {
                group.step();
            }
        });
        cluster.clients.spawn(this::operate);
    }

    private void pause() {
        caller.pause(cluster.plan.isLong() ? 600_000 : 200_000);
    }

    private boolean isDue() {
        return world.nowMicros() >= mistakeMicros && ledger.acknowledged.size() >= RECORDS_BEFORE_MISTAKE_MIN;
    }

    /// The writer goes on after a deletion of the topic, because a leader may learn of it late.
    private void write() {
        for (; (!stopped || !isDue()) && !isLost() && comparedCopies.size() < (exists() ? 2 : 1); pause()) {
            var now = cluster.clients.wallMillis();
            ledger.write(kind == Kind.TIMES_IN_SECONDS && !isDue() ? now / 1_000 : now);
        }
        hasWriterEnded = true;
    }

    private void operate() {
        var request = new UUID(random.nextLong(), random.nextLong());
        while (!isLost() && !(isDue() && makeMistake(request))) {
            pause();
        }
        world.say(() -> "mistake: " + kind);
        // Retention looks once a second, so a short run could end before it.
        while (kind == Kind.LOWERED_RETENTION && !isLost() && !hasLostRecords()) {
            unfinished = Optional.of("retention.ms=30 deletes nothing");
            pause();
        }
        while (!isLost() && !undo()) {
            caller.pause(500_000);
        }
        unfinished = Optional.empty();
    }

    private boolean hasLostRecords() {
        return ledger.read(ledger.topic).filter(served -> served.start() > 0).isPresent();
    }

    /// Returns whether the mistake is known to be made.
    private boolean makeMistake(UUID request) {
        var id = Uuids.bytes(ledger.topic.id());
        return switch (kind) {
            case DELETED_TOPIC -> {
                caller.call(
                        AdminServiceGrpc.getDeleteTopicMethod(),
                        DeleteTopicRequest.newBuilder()
                                .setName(NAME)
                                .setTopicId(id)
                                .build());
                yield !exists();
            }
            case LOWERED_RETENTION ->
                caller.call(
                                AdminServiceGrpc.getAlterTopicMethod(),
                                AlterTopicRequest.newBuilder()
                                        .setName(NAME)
                                        .putSetConfigs(TopicConfigs.RETENTION_MS, "30")
                                        .setRequestId(Uuids.bytes(request))
                                        .build())
                        .isPresent();
            case DELETED_RECORDS -> {
                var deletion = DeleteRecordsRequest.newBuilder();
                deletion.addPartitionsBuilder()
                        .setTopic(NAME)
                        .setOffset(1 + random.nextLong(ledger.acknowledged.lastKey() + 1));
                yield caller.call(AdminServiceGrpc.getDeleteRecordsMethod(), deletion.build())
                        .filter(response -> !response.getResults(0).hasProblem())
                        .isPresent();
            }
            case TIMES_IN_SECONDS -> true;
        };
    }

    /// Compares the topic and its copies, and restores if records are missing. Returns whether all is over.
    private boolean undo() {
        var isLast = stopped && hasWriterEnded;
        var missing = new TreeSet<>(ledger.acknowledged.keySet());
        var copies = copies();
        var served = exists() ? ledger.read(ledger.topic).map(SimLedger.Served::offsets) : Optional.of(Set.<Long>of());
        if (served.isEmpty() || !copies.stream().allMatch(copy -> RestoredTopics.isImporting(copy) || compare(copy))) {
            unfinished = Optional.of(NAME + ", a copy of it or its group does not answer");
            return false;
        }
        missing.removeAll(served.get());
        missing.removeAll(restored);
        if (missing.isEmpty() && copies.stream().noneMatch(RestoredTopics::isImporting)) {
            unfinished = Optional.of("the clients of " + NAME + " are at work");
            return isLast && copies().equals(copies);
        }
        ClusterOracle.check(
                !isLast || missing.isEmpty() || !isTrashEmpty() || !copies().equals(copies),
                "lost: after %s, neither a topic nor the trash has the offsets %s",
                kind,
                missing);
        var outcome = restore();
        unfinished = Optional.of("after %s the offsets %s are not back: %s".formatted(kind, missing, outcome));
        return false;
    }

    /// Returns false if a call failed.
    private boolean compare(TopicImage copy) {
        if (comparedCopies.contains(copy.id())) {
            return true;
        }
        var served = ledger.read(new SimInternalTopic(cluster, copy.name(), copy.id()));
        if (served.isEmpty()) {
            return false;
        }
        var copied = served.get().offsets();
        var isRepetition = !comparedCopies.isEmpty() && (!exists() || restored.containsAll(copied));
        if (!areReadersLost() && !group.checkIn(copy, copied, !exists(), isRepetition)) {
            return false;
        }
        comparedCopies.add(copy.id());
        restored.addAll(copied);
        world.tookEffect(Variation.MISTAKES);
        world.count("mistake undone: " + kind);
        return true;
    }

    private boolean isTrashEmpty() {
        var request = ListTrashRequest.newBuilder().setTopic(ledger.topic.id().toString());
        return caller.call(TrashServiceGrpc.getListTrashMethod(), request.build())
                .filter(list -> list.getEntriesCount() == 0 && list.getAbsentBrokersCount() == 0)
                .isPresent();
    }

    /// During the faults, an impatient operator may leave the restore half done. Returns its last answer.
    private String restore() {
        var request = RestoreTrashRequest.newBuilder()
                .setTopic(ledger.topic.id().toString())
                .setWithoutOffsets(areReadersLost());
        group.beforeRestore(request.getWithoutOffsets());
        var answer = new StringBuilder();
        var call = new SimStream<>(
                caller.channel(), TrashServiceGrpc.getRestoreTrashMethod(), request.build(), response -> {
                    if (response.hasTopic()) {
                        world.count("trash: " + response.getTopic().getState());
                        answer.append(response.getTopic());
                    }
                });
        cluster.clients.awaitNanos(
                () -> !call.isOpen(), cluster.isCalm() ? 10_000_000_000L : random.nextLong(1_500_000_000L));
        var outcome = answer + " " + call.outcome();
        call.cancel();
        world.say(() -> "restore from the trash: " + outcome);
        return outcome;
    }

    private MetadataImage image() {
        return MetadataImage.of(cluster.metadata.latest());
    }

    private boolean exists() {
        return image().topic(ledger.topic.id()).isPresent();
    }

    /// Returns the copies in the order of their creation, which their names tell.
    private List<TopicImage> copies() {
        return topics().filter(topic -> !topic.id().equals(ledger.topic.id()))
                .sorted(Comparator.comparingInt(
                                (TopicImage topic) -> topic.name().length())
                        .thenComparing(TopicImage::name))
                .toList();
    }

    private Stream<TopicImage> topics() {
        return image().topics().stream().filter(topic -> topic.name().startsWith(NAME));
    }

    private boolean isLost() {
        return isAnyLost(topics());
    }

    /// A restore with offsets needs the coordinators of all groups and queues.
    private boolean areReadersLost() {
        return isAnyLost(image().topics().stream().filter(topic -> InternalTopics.isReserved(topic.name())));
    }

    private boolean isAnyLost(Stream<TopicImage> topics) {
        return topics.flatMap(topic -> topic.partitions().stream()).anyMatch(cluster::isLeftWithoutReplicas);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public Optional<String> unrest() {
        return unfinished
                .or(offsets::unrest)
                .or(() -> topics().flatMap(
                                topic -> new SimInternalTopic(cluster, topic.name(), topic.id()).unrest().stream())
                        .findFirst());
    }

    /// A copy that inherited the mistaken retention would lose its records again, soon after the first comparison.
    @Override
    public void check() {
        var kept = new HashSet<Long>();
        for (var topic : isLost() ? List.<TopicImage>of() : copies()) {
            var copy = new SimInternalTopic(cluster, topic.name(), topic.id());
            kept.addAll(ledger.readAtRest(copy).offsets());
        }
        ClusterOracle.check(
                isLost() || kept.containsAll(restored),
                "lost: after %s, %s of the restored offsets %s are left",
                kind,
                kept,
                restored);
    }
}
