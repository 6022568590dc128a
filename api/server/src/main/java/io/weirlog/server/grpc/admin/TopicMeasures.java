package io.weirlog.server.grpc.admin;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.internal.v1.Observed;
import io.weirlog.internal.v1.TopicObservation;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.explain.PartitionCauses;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.v1.MeasureTopicsRequest;
import io.weirlog.v1.MeasureTopicsResponse;
import io.weirlog.v1.TopicMeasure;
import io.weirlog.v1.TopicOrder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Combines the topic measurements of all partition leaders.
final class TopicMeasures {
    private static final int PAGE_SIZE_DEFAULT = 100;
    private static final int PAGE_SIZE_MAX = 1_000;

    private static final Comparator<TopicMeasure> BY_NAME = Comparator.comparing(TopicMeasure::getTopic);

    private final TopicLookup topics;
    private final BrokerObservations brokers;
    /// Caches the counts of the last request, because most topics do not change between requests.
    private volatile Map<TopicId, Troubled> troubled = Map.of();

    /// How many partitions of a topic have problems.
    private record Troubled(TopicImage topic, int leaderless, int underMinInSync, int underReplicated) {
        static Troubled of(MetadataImage image, TopicImage topic) {
            int leaderless = 0;
            int underMinInSync = 0;
            int underReplicated = 0;
            for (var partition : topic.partitions()) {
                leaderless += partition.leader().isEmpty() ? 1 : 0;
                if (PartitionCauses.isUnderReplicated(partition)) {
                    underReplicated++;
                    var tooFew = partition.inSyncReplicas().size() < image.minInSync(topic, partition);
                    underMinInSync += tooFew && partition.leader().isPresent() ? 1 : 0;
                }
            }
            return new Troubled(topic, leaderless, underMinInSync, underReplicated);
        }
    }

    TopicMeasures(TopicLookup topics, BrokerObservations brokers) {
        this.topics = topics;
        this.brokers = brokers;
    }

    CompletableFuture<MeasureTopicsResponse> measure(MeasureTopicsRequest request) {
        if (request.getPageSize() < 0 || request.getPageSize() > PAGE_SIZE_MAX || request.getSkip() < 0) {
            throw ProblemException.invalid("`page_size` must be between 0 and " + PAGE_SIZE_MAX
                    + ", and `skip` at least 0, not " + request.getPageSize() + " and " + request.getSkip());
        }
        if (request.getOrder() == TopicOrder.UNRECOGNIZED) {
            throw ProblemException.invalid("there is no `order` " + request.getOrderValue());
        }
        var image = topics.image();
        var rights = CallRights.current();
        var broker = request.hasBrokerId()
                ? Optional.of(Brokers.require(image, request.getBrokerId()).id())
                : Optional.<BrokerId>empty();
        return brokers.askAll(image, Observed.OBSERVED_TOPICS)
                .thenApply(answers -> page(image, rights, request, broker, answers));
    }

    /// Returns the problem counts by topic id. Unchanged topics keep their object in a new image and are not recounted.
    @SuppressWarnings("ReferenceEquality") // Comparing all partitions would cost as much as recounting.
    private Map<TopicId, Troubled> troubled(MetadataImage image) {
        var known = troubled;
        var now = new HashMap<TopicId, Troubled>();
        for (var topic : image.topics()) {
            var before = known.get(topic.id());
            now.put(topic.id(), before != null && before.topic == topic ? before : Troubled.of(image, topic));
        }
        troubled = now;
        return now;
    }

    private MeasureTopicsResponse page(
            MetadataImage image,
            CallRights rights,
            MeasureTopicsRequest request,
            Optional<BrokerId> broker,
            BrokerFanOut.Answers<ObserveBrokerResponse> answers) {
        var observed = sums(answers, broker);
        var wanted = request.getNameContains();
        var wantedInLowerCase = wanted.toLowerCase(Locale.ROOT);
        var found = troubled(image).values().stream()
                .filter(one -> one.topic.name().toLowerCase(Locale.ROOT).contains(wantedInLowerCase)
                        && rights.seesTopic(one.topic.name()))
                .map(one -> measure(one, observed.getOrDefault(one.topic.id(), TopicObservation.getDefaultInstance())))
                .flatMap(topic ->
                        broker.isEmpty() ? Stream.of(topic) : withReplicas(topic, image, broker.get()).stream())
                .sorted(Comparator.comparing(
                                (TopicMeasure topic) -> !topic.getTopic().equals(wanted))
                        .thenComparing(
                                topic -> request.getInternalLast() && InternalTopics.isInternal(topic.getTopic()))
                        .thenComparing(order(request.getOrder())))
                .toList();
        return MeasureTopicsResponse.newBuilder()
                .addAllTopics(found.stream()
                        .skip(request.getSkip())
                        .limit(request.getPageSize() == 0 ? PAGE_SIZE_DEFAULT : request.getPageSize())
                        .toList())
                .setTotal(found.size())
                .setSum(found.stream().reduce(TopicMeasure.getDefaultInstance(), TopicMeasures::sum))
                .addAllSilentBrokers(Brokers.numbers(answers.silent()))
                .build();
    }

    /// Adds the topic's replicas on the broker. The result is empty if it has none.
    private static Optional<TopicMeasure> withReplicas(TopicMeasure topic, MetadataImage image, BrokerId broker) {
        var hosted = image.topic(topic.getTopic()).orElseThrow().partitions().stream()
                .filter(partition -> partition.replicas().contains(broker))
                .toList();
        var measure = topic.toBuilder();
        for (var partition : hosted) {
            if (partition.leader().equals(Optional.of(broker))) {
                measure.addLedPartitions(partition.partition());
            } else {
                measure.addFollowedPartitions(partition.partition());
            }
            if (!partition.inSyncReplicas().contains(broker)) {
                measure.addOutOfSyncPartitions(partition.partition());
            }
        }
        return hosted.isEmpty() ? Optional.empty() : Optional.of(measure.build());
    }

    private static Map<TopicId, TopicObservation> sums(
            BrokerFanOut.Answers<ObserveBrokerResponse> answers, Optional<BrokerId> only) {
        var sums = new HashMap<TopicId, TopicObservation>();
        answers.given().entrySet().stream()
                .filter(answer -> only.map(answer.getKey()::equals).orElse(true))
                .flatMap(answer -> answer.getValue().getTopicsList().stream())
                .filter(topic -> topic.getTopicId().size() == TopicId.BYTES)
                .forEach(topic ->
                        sums.merge(TopicId.fromBytes(topic.getTopicId().toByteArray()), topic, TopicMeasures::sum));
        return sums;
    }

    private static TopicObservation sum(TopicObservation one, TopicObservation other) {
        return TopicObservation.newBuilder()
                .setOffsets(one.getOffsets() + other.getOffsets())
                .setSizeBytes(one.getSizeBytes() + other.getSizeBytes())
                .setRecordsWrittenPerSecond(one.getRecordsWrittenPerSecond() + other.getRecordsWrittenPerSecond())
                .setBytesWrittenPerSecond(one.getBytesWrittenPerSecond() + other.getBytesWrittenPerSecond())
                .setBytesReadPerSecond(one.getBytesReadPerSecond() + other.getBytesReadPerSecond())
                .build();
    }

    private static TopicMeasure sum(TopicMeasure one, TopicMeasure other) {
        return TopicMeasure.newBuilder()
                .setPartitions(one.getPartitions() + other.getPartitions())
                .setLeaderlessPartitions(one.getLeaderlessPartitions() + other.getLeaderlessPartitions())
                .setUnderMinInSyncPartitions(one.getUnderMinInSyncPartitions() + other.getUnderMinInSyncPartitions())
                .setOffsets(one.getOffsets() + other.getOffsets())
                .setUnderReplicatedPartitions(one.getUnderReplicatedPartitions() + other.getUnderReplicatedPartitions())
                .setSizeBytes(one.getSizeBytes() + other.getSizeBytes())
                .setRecordsWrittenPerSecond(one.getRecordsWrittenPerSecond() + other.getRecordsWrittenPerSecond())
                .setBytesWrittenPerSecond(one.getBytesWrittenPerSecond() + other.getBytesWrittenPerSecond())
                .setBytesReadPerSecond(one.getBytesReadPerSecond() + other.getBytesReadPerSecond())
                .build();
    }

    private static TopicMeasure measure(Troubled counted, TopicObservation observed) {
        return TopicMeasure.newBuilder()
                .setTopic(counted.topic.name())
                .setPartitions(counted.topic.partitions().size())
                .setReplicationFactor(counted.topic.replicationFactor())
                .setLeaderlessPartitions(counted.leaderless)
                .setUnderMinInSyncPartitions(counted.underMinInSync)
                .setOffsets(observed.getOffsets())
                .setUnderReplicatedPartitions(counted.underReplicated)
                .setSizeBytes(observed.getSizeBytes())
                .setRecordsWrittenPerSecond(observed.getRecordsWrittenPerSecond())
                .setBytesWrittenPerSecond(observed.getBytesWrittenPerSecond())
                .setBytesReadPerSecond(observed.getBytesReadPerSecond())
                .build();
    }

    private static Comparator<TopicMeasure> order(TopicOrder order) {
        return switch (order) {
            case TOPIC_ORDER_UNSPECIFIED, TOPIC_ORDER_NAME, UNRECOGNIZED -> BY_NAME;
            case TOPIC_ORDER_SIZE ->
                Comparator.comparingLong(TopicMeasure::getSizeBytes).reversed().thenComparing(BY_NAME);
            case TOPIC_ORDER_WRITTEN ->
                Comparator.comparingDouble(TopicMeasure::getBytesWrittenPerSecond)
                        .reversed()
                        .thenComparing(BY_NAME);
            case TOPIC_ORDER_READ ->
                Comparator.comparingDouble(TopicMeasure::getBytesReadPerSecond)
                        .reversed()
                        .thenComparing(BY_NAME);
            case TOPIC_ORDER_PROBLEMS ->
                Comparator.comparingInt(TopicMeasure::getLeaderlessPartitions)
                        .thenComparingInt(TopicMeasure::getUnderMinInSyncPartitions)
                        .thenComparingInt(TopicMeasure::getUnderReplicatedPartitions)
                        .reversed()
                        .thenComparing(BY_NAME);
        };
    }
}
