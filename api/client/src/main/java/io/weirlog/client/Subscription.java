package io.weirlog.client;

import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.Credit;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.ExplicitPartitions;
import io.weirlog.v1.RecordForm;
import io.weirlog.v1.Routing;
import java.util.Collection;

/// Builds the initial request of a consumer's stream.
final class Subscription {
    private static final int BATCH_BYTES_MAX = 1024 * 1024;

    private Subscription() {}

    /// The first message of a stream.
    ///
    /// @param readings the positions reached on earlier streams
    static ConsumeInitial initial(
            ConsumerOptions options, Collection<PartitionReading> readings, Credit credit, String clientId) {
        return ConsumeInitial.newBuilder()
                .setClientId(clientId)
                .setPartitions(readings.isEmpty() ? asOptionsSay(options) : onwards(options, readings))
                .setStart(ToProto.start(options.start()))
                .setIsolation(options.isolation().toProto())
                .setForm(RecordForm.RECORD_FORM_BATCHES)
                // The consumer reads directly from leaders or nearby followers, so other brokers must redirect it.
                .setRouting(Routing.ROUTING_LEADER_ONLY)
                .setRack(options.rack())
                // At a damaged batch, have the broker validate the first read: the last stream may have lost the seek.
                .setSeeksOnDamage(readings.stream().noneMatch(PartitionReading::isAtDamage))
                .setCredit(credit)
                // Cap the message size, because the last message may exceed the remaining credit by its own size.
                .setMaxBatchBytes(Math.min(BATCH_BYTES_MAX, Math.max(1, options.bufferBytes() / 2)))
                .build();
    }

    private static ExplicitPartitions asOptionsSay(ConsumerOptions options) {
        var wanted = ExplicitPartitions.newBuilder();
        options.topics()
                .forEach(topic ->
                        wanted.addPartitions(ExplicitPartition.newBuilder().setTopic(topic)));
        options.partitions()
                .forEach((partition, start) -> wanted.addPartitions(ExplicitPartition.newBuilder()
                        .setTopic(partition.topic())
                        .setPartition(partition.partition())
                        .setStart(ToProto.start(start))));
        return wanted.build();
    }

    /// Requests each partition at its current position. The topic id is included, because old offsets are meaningless
    /// in a recreated topic (M4).
    private static ExplicitPartitions onwards(ConsumerOptions options, Collection<PartitionReading> readings) {
        var wanted = ExplicitPartitions.newBuilder();
        for (var reading : readings) {
            var start = reading.isStartUnknown()
                    ? reading.ownStart()
                            .orElseGet(() -> options.partitions().getOrDefault(reading.partition(), options.start()))
                    : StartAt.offset(reading.position());
            wanted.addPartitions(partition(reading, start));
        }
        return wanted.build();
    }

    static ExplicitPartition partition(PartitionReading reading, StartAt start) {
        var partition = ExplicitPartition.newBuilder()
                .setTopic(reading.partition().topic())
                .setTopicId(reading.topicId())
                .setPartition(reading.partition().partition())
                .setStart(ToProto.start(start));
        reading.epoch().addTo(partition);
        return partition.build();
    }
}
