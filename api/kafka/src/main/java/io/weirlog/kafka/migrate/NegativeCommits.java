package io.weirlog.kafka.migrate;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/// Reads the offsets of a group that has committed negative ones. Kafka's admin client returns null for those.
final class NegativeCommits {
    private NegativeCommits() {}

    /// Returns all offsets of the group, by topic and partition.
    ///
    /// @param broker any, which is asked for the group's coordinator
    static Map<String, Map<Integer, SourceGroup.Position>> read(BrokerRequests requests, Node broker, String group) {
        try {
            var wanted = new OffsetFetchRequestData()
                    .setGroups(List.of(
                            new OffsetFetchRequestGroup().setGroupId(group).setTopics(null)));
            var answer = requests.send(
                            requests.coordinator(broker, FindCoordinatorRequest.CoordinatorType.GROUP, group),
                            OffsetFetchRequest.Builder.forTopicNames(wanted, false),
                            OffsetFetchResponse.class)
                    .group(group);
            Errors.forCode(answer.errorCode()).maybeThrow();
            var positions = new TreeMap<String, Map<Integer, SourceGroup.Position>>();
            for (var topic : answer.topics()) {
                for (var partition : topic.partitions()) {
                    Errors.forCode(partition.errorCode()).maybeThrow();
                    var note = Objects.requireNonNullElse(partition.metadata(), "");
                    positions
                            .computeIfAbsent(topic.name(), _ -> new TreeMap<>())
                            .put(
                                    partition.partitionIndex(),
                                    new SourceGroup.Position(partition.committedOffset(), note));
                }
            }
            return positions;
        } catch (IOException | KafkaException e) {
            throw SourceException.of("the offsets of group " + group + " cannot be read", e);
        }
    }
}
