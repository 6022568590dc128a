package io.weirlog.server.status;

import io.grpc.Context;
import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Polling;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.DescribeDownloadsRequest;
import io.weirlog.internal.v1.DescribeDownloadsResponse;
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
import io.weirlog.server.request.ProblemException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The client and server sides of `DescribeDownloads`, which shows whether the disks hold all that local retention
/// keeps.
public record ReplicaDownloads(
        NodeIdentity identity, TopicLookup topics, BrokerFanOut fanOut, ReplicaManager partitions) {
    /// Blocks until all replicas of a topic are complete; otherwise returns what one of them lacks. An absent replica
    /// counts too: as a later leader it would make the others delete their records before its start.
    public Optional<String> await(TopicId topic, Duration time, Context call) {
        return poll(topic, time, call, true);
    }

    /// Works like [#await], but asks only once.
    public Optional<String> check(TopicId topic, Duration time) {
        return poll(topic, time, Context.ROOT, false);
    }

    private Optional<String> poll(TopicId topic, Duration time, Context call, boolean repeats) {
        var polling = Polling.slowingTo(UploadFlushes.PAUSE_MAX, time);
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
            var asked = fanOut.ask(
                    image,
                    brokers::contains,
                    () -> answer(request),
                    (service, broker) -> service.describeDownloads(request.toBuilder()
                            .setCaller(identity.callerTo(broker))
                            .build()));
            answers.putAll(polling.await(asked, BrokerFanOut.Answers.none()).given());
            var obstacle = brokers.stream()
                    .sorted(Comparator.comparing(broker -> !answers.containsKey(broker)))
                    .flatMap(broker -> obstacle(broker, answers.get(broker)).stream())
                    .findFirst();
            if (obstacle.isEmpty() || !repeats || !polling.pause() || call.isCancelled()) {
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

    private static boolean isComplete(DescribeDownloadsResponse answer) {
        return answer.getMissingRecords() == 0 && answer.getProblem().isEmpty();
    }

    private static Optional<String> obstacle(BrokerId broker, @Nullable DescribeDownloadsResponse answer) {
        if (answer == null) {
            return Optional.of("broker " + broker + " may lack archived records: it does not answer");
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
