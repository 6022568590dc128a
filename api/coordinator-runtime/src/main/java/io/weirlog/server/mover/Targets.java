package io.weirlog.server.mover;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.grpc.Status;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.DelayedBatch;
import io.weirlog.coordinator.delay.Target;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.BatchFormat;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.partition.TopicSettings;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.transaction.TransactionProblems;
import io.weirlog.v1.Compression;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Decides whether a mover should write to a partition now. Thread-safe.
///
/// A transaction fails as a whole, so a partition that fails or hangs would hold up the records of all others. Movers
/// leave it out while the metadata show a fault, and for some time after an append to it has failed.
final class Targets {
    private static final long AVOIDED_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long AVOIDED_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    /// A partition is avoided this many times as long as its failure took, which bounds its share of a mover's time.
    private static final int AVOIDED_FACTOR = 6;
    private static final Duration REMEMBERED_MAX = Duration.ofMinutes(2);
    /// The maximum overhead that a compression frame adds to a batch.
    private static final int FRAME_BYTES_MAX = 128;

    private final TopicLookup topics;
    private final TopicSettings settings;
    private final Predicate<TopicPartition> admitted;
    private final Predicate<TopicId> evicted;
    private final Cache<TopicPartition, Failure> failures =
            CacheBuilder.newBuilder().expireAfterWrite(REMEMBERED_MAX).build();

    /// Caches where the records of deleted topics go. A search scans all topics, and millions of records may need one.
    private final Cache<Lookup, Target> deleted =
            CacheBuilder.newBuilder().maximumSize(1_000).build();

    private record Lookup(long metadataIndex, TopicPartition partition, int generation, boolean isEvicted) {}

    private record Failure(LeaderEpoch epoch, long firstNanos, long untilNanos) {}

    /// @param admitted whether a Write to the partition could begin
    /// @param evicted whether the trash has no room for the delayed records of a deleted topic
    Targets(
            TopicLookup topics,
            TopicSettings settings,
            Predicate<TopicPartition> admitted,
            Predicate<TopicId> evicted) {
        this.evicted = evicted;
        this.topics = topics;
        this.settings = settings;
        this.admitted = admitted;
    }

    Target of(DelayedBatch.Address address) {
        var image = topics.image();
        var topic = image.topic(address.partition().topicId());
        if (topic.isEmpty()) {
            var id = address.partition();
            return image.index() < address.metadataIndex() || image.mayAdopt(id.topicId())
                    ? new Target.Unavailable()
                    : deleted.asMap()
                            .computeIfAbsent(
                                    new Lookup(image.index(), id, address.generation(), evicted.test(id.topicId())),
                                    lookup -> ofDeleted(image, address, lookup.isEvicted()));
        }
        if (RestoredTopics.isVoid(image, topic.get(), address.generation())) {
            return new Target.Superseded();
        }
        if (settings.of(topic.get()).logConfig().mirror().isPresent()) {
            return new Target.Closed();
        }
        return isAvailable(topic.get(), address.partition().partition())
                ? limits(topic.get())
                : new Target.Unavailable();
    }

    /// Delayed records wait while their deleted topic can be restored. They go to the restored topic only when the
    /// restore has finished, because an unfinished one may be deleted and begun again.
    private static Target ofDeleted(MetadataImage image, DelayedBatch.Address address, boolean isEvicted) {
        var id = address.partition();
        var successor = RestoredTopics.successor(image, id.topicId(), address.topic());
        if (successor.isEmpty() && (isEvicted || !RestoredTopics.isRestorable(image, id.topicId(), address.topic()))) {
            return new Target.Deleted();
        }
        if (successor.isEmpty() || RestoredTopics.isImporting(successor.get())) {
            return new Target.Unavailable();
        }
        var topic = successor.get();
        // A restore from an earlier checkpoint may have fewer partitions.
        var partition = new TopicPartition(
                topic.id(), id.partition() % topic.partitions().size());
        return new Target.Restored(
                new DelayedBatch.Address(partition, topic.name(), image.index(), address.generation()));
    }

    Target.Open limits(TopicImage topic) {
        var limits = settings.of(topic).logConfig().batchLimits();
        return new Target.Open(limits.batchBytesMax() - BatchFormat.HEADER_BYTES, limits.keysRequired());
    }

    boolean isAvailable(TopicImage topic, int number) {
        var id = new TopicPartition(topic.id(), number);
        var partition = topic.partition(number);
        if (partition.isEmpty() || settings.of(topic).logConfig().importing() || !admitted.test(id)) {
            return false;
        }
        var failure = failures.getIfPresent(id);
        return failure == null
                || !failure.epoch().equals(partition.get().leaderEpoch())
                || System.nanoTime() - failure.untilNanos() >= 0;
    }

    /// A move cannot skip a failing partition of `__delayed`, so it waits for that one without writing to the others.
    ///
    /// @throws IllegalStateException if the partition is not available
    void requireAvailable(TopicPartition id) {
        var image = topics.image();
        if (image.topic(id.topicId())
                .filter(topic -> isAvailable(topic, id.partition()))
                .isEmpty()) {
            throw new IllegalStateException(TransactionProblems.name(id, image) + " takes no records");
        }
    }

    /// Returns the topic's own compression, unless incompressible records could grow beyond its limit.
    Compression compression(TopicId id, long batchBytes) {
        long grown = batchBytes + batchBytes / 6 + FRAME_BYTES_MAX;
        return topics.image()
                        .topic(id)
                        .filter(topic -> grown <= limits(topic).batchBytesMax())
                        .isPresent()
                ? Compression.COMPRESSION_UNSPECIFIED
                : Compression.COMPRESSION_NONE;
    }

    /// Notes the outcome of an append, and returns it.
    ///
    /// @param sinceNanos when its transaction began
    /// @param alone whether that transaction has no records for other partitions
    <T> CompletableFuture<T> watched(TopicPartition id, long sinceNanos, boolean alone, CompletableFuture<T> append) {
        var epoch = topics.image().partition(id).map(PartitionImage::leaderEpoch);
        return append.whenComplete((_, failure) -> {
            if (failure == null) {
                failures.invalidate(id);
            } else if (epoch.isPresent() && isOfPartition(Relay.problem(topics.self(), failure), alone)) {
                avoid(id, epoch.get(), sinceNanos);
            }
        });
    }

    /// Backs off from a partition, longer as its outage lasts: each failed move leaves aborted records in the others.
    private void avoid(TopicPartition id, LeaderEpoch epoch, long sinceNanos) {
        long now = System.nanoTime();
        var former = failures.getIfPresent(id);
        long firstNanos = former != null && former.epoch().equals(epoch) ? former.firstNanos() : now;
        // Avoiding a partition of `__delayed` speeds up no other records, so the factor does not apply to it.
        boolean isStep = DelayedTopic.TOPIC
                .in(topics.image())
                .filter(steps -> steps.id().equals(id.topicId()))
                .isPresent();
        long nanos = Math.max(isStep ? 0 : (now - sinceNanos) * AVOIDED_FACTOR, (now - firstNanos) / 2);
        failures.put(id, new Failure(epoch, firstNanos, now + Math.clamp(nanos, AVOIDED_NANOS_MIN, AVOIDED_NANOS_MAX)));
    }

    /// Returns whether the problem counts against the partition rather than the transaction or its records. Refused
    /// records count if the transaction has other partitions: a leader may refuse them at each attempt, for example
    /// because their timestamp is too far from its own clock.
    private static boolean isOfPartition(Problem problem, boolean alone) {
        return !TransactionProblems.endsAttempt(problem)
                && !(alone && problem.getCode() == Status.Code.INVALID_ARGUMENT.value())
                && problem.getReason() != ErrorReason.ERROR_REASON_TRANSACTION_UNCONFIRMED;
    }
}
