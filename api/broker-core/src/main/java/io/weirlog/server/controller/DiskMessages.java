package io.weirlog.server.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.BarredReplicas;
import io.weirlog.internal.v1.ScarceDirectory;
import io.weirlog.internal.v1.SlowDirectory;
import io.weirlog.internal.v1.SlowDirectoryState;
import io.weirlog.internal.v1.TopicPartitions;
import io.weirlog.metadata.controller.DiskDelay;
import io.weirlog.metadata.controller.DiskShortage;
import io.weirlog.server.Uuids;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Converts the fields about disks of heartbeats and their responses. Invalid entries are skipped.
final class DiskMessages {

    private DiskMessages() {}

    static SlowDirectory message(DiskDelay disk) {
        var state = switch (disk.state()) {
            case SLOW -> SlowDirectoryState.SLOW_DIRECTORY_STATE_UNSPECIFIED;
            case LATE -> SlowDirectoryState.SLOW_DIRECTORY_STATE_LATE;
            case RECOVERING -> SlowDirectoryState.SLOW_DIRECTORY_STATE_RECOVERING;
        };
        return SlowDirectory.newBuilder()
                .setState(state)
                .setDelayMillis(disk.delayMillis())
                .addAllPartitions(byTopic(disk.partitions()))
                .build();
    }

    static DiskDelay delay(SlowDirectory message) {
        var state = switch (message.getState()) {
            case SLOW_DIRECTORY_STATE_UNSPECIFIED, UNRECOGNIZED -> DiskDelay.State.SLOW;
            case SLOW_DIRECTORY_STATE_LATE -> DiskDelay.State.LATE;
            case SLOW_DIRECTORY_STATE_RECOVERING -> DiskDelay.State.RECOVERING;
        };
        return new DiskDelay(state, Math.max(0, message.getDelayMillis()), partitions(message.getPartitionsList()));
    }

    static ScarceDirectory message(DiskShortage disk) {
        return ScarceDirectory.newBuilder()
                .setFull(disk.isFull())
                .addAllPartitions(byTopic(disk.partitions()))
                .build();
    }

    static DiskShortage shortage(ScarceDirectory message) {
        return new DiskShortage(message.getFull(), partitions(message.getPartitionsList()));
    }

    static BarredReplicas message(Map<BrokerId, Set<TopicPartition>> barred) {
        var message = BarredReplicas.newBuilder();
        barred.forEach((broker, partitions) ->
                message.addBrokersBuilder().setBrokerId(broker.value()).addAllPartitions(byTopic(partitions)));
        return message.build();
    }

    static Map<BrokerId, Set<TopicPartition>> barred(BarredReplicas message) {
        var barred = new HashMap<BrokerId, Set<TopicPartition>>();
        for (var broker : message.getBrokersList()) {
            if (broker.getBrokerId() >= 0) {
                barred.put(new BrokerId(broker.getBrokerId()), new HashSet<>(partitions(broker.getPartitionsList())));
            }
        }
        return barred;
    }

    private static List<TopicPartitions> byTopic(Collection<TopicPartition> partitions) {
        var topics = new LinkedHashMap<TopicId, TopicPartitions.Builder>();
        for (var id : partitions) {
            topics.computeIfAbsent(
                            id.topicId(), topic -> TopicPartitions.newBuilder().setTopicId(Uuids.bytes(topic)))
                    .addPartitions(id.partition());
        }
        return topics.values().stream().map(TopicPartitions.Builder::build).toList();
    }

    private static List<TopicPartition> partitions(List<TopicPartitions> topics) {
        return topics.stream()
                .flatMap(topic -> topic.getPartitionsList().stream()
                        .flatMap(number -> Uuids.partition(topic.getTopicId(), number).stream()))
                .toList();
    }
}
