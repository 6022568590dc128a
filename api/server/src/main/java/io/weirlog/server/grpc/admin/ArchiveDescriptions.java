package io.weirlog.server.grpc.admin;

import io.weirlog.common.ArchiveHead;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.status.ArchiveReporter;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.server.topic.PendingSwitchOffs;
import io.weirlog.v1.BrokerArchiveStatus;
import io.weirlog.v1.DescribeArchiveRequest;
import io.weirlog.v1.DescribeArchiveResponse;
import io.weirlog.v1.TopicArchiveStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Combines the archive's heads with the brokers' reports. It sends no request to the store.
record ArchiveDescriptions(TopicLookup topics, BrokerReports reports) {
    CompletableFuture<DescribeArchiveResponse> describe(DescribeArchiveRequest request) {
        var rights = CallRights.current();
        boolean all = request.getTopic().isEmpty();
        return reports.ask(topics.image(), List.of()).thenApply(answers -> {
            var image = topics.image();
            var lags = answers.archiveLags();
            var described = ArchiveReporter.archived(image)
                    .filter(topic -> (all || topic.name().equals(request.getTopic())) && rights.seesTopic(topic.name()))
                    .map(topic -> status(topic, lags, !all))
                    .sorted(ArchiveReporter.WORST_FIRST)
                    .toList();
            int shown = Math.min(described.size(), ArchiveReporter.TOPICS_MAX);
            var brokers = answers.archiveStores();
            int unreported = ArchiveReporter.partitionsOf(ArchiveReporter.archived(image))
                            .size()
                    - brokers.stream()
                            .mapToInt(BrokerArchiveStatus::getLedPartitions)
                            .sum();
            int steps = DelayedTopic.TOPIC
                    .in(image)
                    .filter(_ -> ArchiveReporter.archived(image).findAny().isPresent())
                    .map(topic -> topic.partitions().size())
                    .orElse(0);
            int uncounted = steps
                    - brokers.stream()
                            .mapToInt(BrokerArchiveStatus::getLedDelayPartitions)
                            .sum();
            long unarchived = image.topics().stream()
                    .filter(topic -> !InternalTopics.isInternal(topic.name()))
                    .filter(topic -> ArchiveReporter.lacksBackup(topic) && rights.seesTopic(topic.name()))
                    .count();
            return DescribeArchiveResponse.newBuilder()
                    .setUnarchivedTopics((int) unarchived)
                    .setFolder(image.archivePrefix().orElse(""))
                    .addAllBrokers(brokers)
                    .setAtRiskRecords(brokers.stream()
                            .mapToLong(BrokerArchiveStatus::getAtRiskRecords)
                            .sum())
                    .setAtRiskDelayedJobs(brokers.stream()
                            .mapToLong(BrokerArchiveStatus::getAtRiskDelayedJobs)
                            .sum())
                    .setAtRiskUnknownPartitions(Math.max(0, unreported) + Math.max(0, uncounted))
                    .addAllTopics(described.subList(0, shown))
                    .setOmittedTopics(described.size() - shown)
                    .build();
        });
    }

    private static TopicArchiveStatus status(
            TopicImage topic, Map<String, TopicArchiveStatus> lags, boolean withPartitions) {
        var heads = topic.archive().heads();
        var status = lags.getOrDefault(topic.name(), TopicArchiveStatus.getDefaultInstance()).toBuilder()
                .setTopic(topic.name())
                .setSwitchingOff(PendingSwitchOffs.isPending(topic))
                .setPartitionCount(topic.partitions().size())
                .setSizeBytes(heads.values().stream()
                        .mapToLong(ArchiveHead::sizeBytes)
                        .sum());
        if (withPartitions) {
            new TreeMap<>(heads)
                    .forEach((partition, head) -> status.addPartitionsBuilder()
                            .setPartition(partition)
                            .setStartOffset(head.start().value())
                            .setEndOffset(head.end().value())
                            .setSizeBytes(head.sizeBytes()));
        }
        return status.build();
    }
}
