package io.weirlog.server.status;

import com.google.common.collect.Iterables;
import io.grpc.Context;
import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.DescribeBrokerRequest;
import io.weirlog.internal.v1.DescribeBrokerResponse;
import io.weirlog.internal.v1.DescribeDownloadsRequest;
import io.weirlog.internal.v1.DescribeDownloadsResponse;
import io.weirlog.internal.v1.LogRef;
import io.weirlog.log.LocalRetention;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.replication.RepairMessages;
import io.weirlog.server.request.ProblemException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The client and server sides of `DescribeDownloads`, which shows whether the disks hold all that local retention
/// keeps.
public record ReplicaDownloads(
        NodeIdentity identity, TopicLookup topics, BrokerFanOut fanOut, ReplicaManager partitions) {
    /// Blocks until all replicas of a topic are complete; otherwise returns what one of them lacks. An absent replica
    /// counts too: as a later leader it would make the others delete their records before its start.
    public Optional<String> await(TopicId topic, Duration time, Context call) {
        return poll(topic, new Polling(time, call), true);
    }

    /// Works like [#await], but asks only once.
    public Optional<String> check(TopicId topic, Duration time) {
        return poll(topic, new Polling(time, Context.ROOT), false);
    }

    private Optional<String> poll(TopicId topic, Polling polling, boolean repeats) {
        var answers = new HashMap<BrokerId, DescribeDownloadsResponse>();
        while (true) {
            var image = topics.image();
            var brokers = withArchivedRecords(image, topic)
                    .flatMap(partition -> partition.replicas().stream())
                    .distinct()
                    .toList();
            var request = DescribeDownloadsRequest.newBuilder()
                    .setTopicId(Uuids.bytes(topic))
                    .setMetadataIndex(image.index())
                    .build();
            // Forget earlier "complete" answers: a stale answer may explain a refusal, but never allow a change.
            answers.values().removeIf(ReplicaDownloads::isComplete);
            answers.putAll(polling.await(fanOut.ask(
                    image,
                    brokers::contains,
                    () -> answer(request),
                    (service, broker) -> service.describeDownloads(request.toBuilder()
                            .setCaller(identity.callerTo(broker))
                            .build()))));
            var obstacle = brokers.stream()
                    .sorted(Comparator.comparing(broker -> !answers.containsKey(broker)))
                    .filter(broker -> answers.containsKey(broker) || !hasWholeLogs(broker, image, topic, polling))
                    .flatMap(broker -> obstacle(broker, answers.get(broker)).stream())
                    .findFirst();
            if (obstacle.isEmpty() || !repeats || !polling.pause()) {
                return obstacle;
            }
        }
    }

    private static Stream<PartitionImage> withArchivedRecords(MetadataImage image, TopicId id) {
        return image.topic(id).stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(one -> topic.archiveHead(one.partition())
                                .flatMap(ArchiveHead::contents)
                                .isPresent()));
    }

    /// A broker before version 0.4.0 knows no downloads, but it reports where its logs begin and end.
    private boolean hasWholeLogs(BrokerId broker, MetadataImage image, TopicId topic, Polling polling) {
        var heads = withArchivedRecords(image, topic)
                .filter(partition -> partition.replicas().contains(broker))
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .collect(Collectors.toMap(
                        RepairMessages::log, id -> image.archiveHead(id).orElseThrow()));
        return coverHeads(heads, logs -> {
            var request = DescribeBrokerRequest.newBuilder()
                    .setCaller(identity.callerTo(broker))
                    .addAllLogs(logs)
                    .build();
            return polling.await(fanOut.ask(image, broker::equals, (service, _) -> service.describeBroker(request)))
                    .getOrDefault(broker, DescribeBrokerResponse.getDefaultInstance());
        });
    }

    /// Returns whether the broker's logs have all offsets of their heads.
    static boolean coverHeads(Map<LogRef, ArchiveHead> heads, Function<List<LogRef>, DescribeBrokerResponse> broker) {
        for (var asked : Iterables.partition(heads.keySet(), BrokerReports.LOGS_MAX)) {
            var lacking = new HashSet<>(asked);
            for (var log : broker.apply(asked).getLogsList()) {
                var head = heads.get(log.getLog());
                if (head != null
                        && log.getStartOffset() <= head.start().value()
                        && log.getEndOffset() >= head.end().value()) {
                    lacking.remove(log.getLog());
                }
            }
            if (!lacking.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static boolean isComplete(DescribeDownloadsResponse answer) {
        return answer.getMissingRecords() == 0 && answer.getProblem().isEmpty();
    }

    private static Optional<String> obstacle(BrokerId broker, @Nullable DescribeDownloadsResponse answer) {
        if (answer == null) {
            return Optional.of(
                    "broker " + broker + " may lack archived records: it is absent, or too old to download them");
        }
        var count = answer.getMissingRecords() == 0 ? "" : "up to " + answer.getMissingRecords() + " ";
        var cause = answer.getProblem().isEmpty() ? "" : " (" + answer.getProblem() + ")";
        return isComplete(answer)
                ? Optional.empty()
                : Optional.of("broker " + broker + " may have to download " + count + "archived records" + cause);
    }

    DescribeDownloadsResponse answer(DescribeDownloadsRequest request) {
        var id = Uuids.uuid(request.getTopicId())
                .map(TopicId::new)
                .orElseThrow(() -> ProblemException.invalid("a topic id has 16 bytes"));
        if (topics.image().index() < request.getMetadataIndex()) {
            topics.newest().join();
        }
        var image = topics.image();
        return image.index() < request.getMetadataIndex()
                ? DescribeDownloadsResponse.newBuilder()
                        .setProblem("its metadata are behind")
                        .build()
                : local(image.topic(id).stream());
    }

    /// Adds up this broker's replicas of these topics.
    DescribeDownloadsResponse local(Stream<TopicImage> archived) {
        var sum = DescribeDownloadsResponse.newBuilder();
        archived.forEach(topic -> {
            var configs = TopicConfigs.effective(topic.configs());
            var retention = Optional.of(new LocalRetention(
                    configs.localRetentionMillis(), configs.localRetentionBytes(), configs.isSwitchingOff()));
            for (var partition : topic.partitions()) {
                if (configs.isTiered() && partition.replicas().contains(topics.self())) {
                    partitions
                            .hosted()
                            .backfill(new TopicPartition(topic.id(), partition.partition()))
                            .filter(progress -> progress.retention().equals(retention))
                            .ifPresentOrElse(
                                    progress -> {
                                        sum.setMissingRecords(sum.getMissingRecords() + progress.missingOffsets());
                                        progress.failure().ifPresent(sum::setProblem);
                                    },
                                    () -> sum.setProblem("a replica is not ready"));
                }
            }
        });
        return sum.build();
    }
}
