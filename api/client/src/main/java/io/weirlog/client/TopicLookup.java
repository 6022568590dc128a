package io.weirlog.client;

import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.Partition;
import io.weirlog.v1.Topic;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Describes a topic. A broker knows offsets and sizes of its own replicas only: leaders are asked for the others.
final class TopicLookup {
    /// The timeout for each leader. The description is still useful without an unresponsive leader's offsets.
    private static final Duration LEADER_MAX = Duration.ofSeconds(2);

    private final UnaryCalls calls;
    private final Duration timeout;

    TopicLookup(UnaryCalls calls, Duration timeout) {
        this.calls = calls;
        this.timeout = timeout;
    }

    /// @throws WeirlogException `UNKNOWN_TOPIC`
    Topic describe(String name) {
        var deadline = Deadline.after(timeout);
        var request = DescribeTopicRequest.newBuilder().setName(name).build();
        var topic = calls.call(AdminServiceGrpc.getDescribeTopicMethod(), request, timeout)
                .getTopic();
        var leaders = topic.getPartitionsList().stream()
                .filter(partition -> !partition.hasHighWatermark() && partition.hasLeader())
                .flatMap(partition -> Address.tryParse(partition.getLeader().getAddress()).stream())
                .collect(Collectors.toSet());
        var told = new HashMap<Integer, Partition>();
        for (var leader : leaders) {
            ask(leader, request, deadline)
                    .filter(other -> other.getTopicId().equals(topic.getTopicId()))
                    .ifPresent(other -> other.getPartitionsList().stream()
                            .filter(partition -> leads(leader, partition))
                            .forEach(partition -> told.put(partition.getPartition(), partition)));
        }
        return told.isEmpty() ? topic : merged(topic, told);
    }

    private Optional<Topic> ask(Address leader, DescribeTopicRequest request, Deadline deadline) {
        try {
            var patience = Collections.min(List.of(LEADER_MAX, deadline.remaining()));
            return Optional.of(calls.callAt(leader, AdminServiceGrpc.getDescribeTopicMethod(), request, patience)
                    .getTopic());
        } catch (WeirlogException e) {
            return Optional.empty();
        }
    }

    private static boolean leads(Address broker, Partition partition) {
        return partition.hasHighWatermark()
                && Address.tryParse(partition.getLeader().getAddress()).equals(Optional.of(broker));
    }

    private static Topic merged(Topic topic, Map<Integer, Partition> told) {
        var merged = topic.toBuilder().clearPartitions();
        topic.getPartitionsList()
                .forEach(partition -> merged.addPartitions(
                        partition.hasHighWatermark()
                                ? partition
                                : told.getOrDefault(partition.getPartition(), partition)));
        return merged.build();
    }
}
