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
    /// A broker sends messages of this size only while the consumer reads fast.
    private static final int LARGE_BATCH_BYTES_MAX = 2 * 1024 * 1024;

    private Subscription() {}

    /// Returns the first request of a home stream, whose broker redirects the reads that it cannot serve itself.
    ///
    /// @param readings the positions reached on earlier streams
    static ConsumeInitial initial(
            ConsumerOptions options, Collection<PartitionReading> readings, Credit credit, ClientConfig config) {
        return common(new ReadOptions(options), config)
                .setPartitions(readings.isEmpty() ? asOptionsSay(options) : onwards(options, readings))
                .setStart(ToProto.start(options.start()))
                // At a damaged batch, have the broker validate the first read: the last stream may have lost the seek.
                .setSeeksOnDamage(readings.stream().noneMatch(PartitionReading::isAtDamage))
                .setRouting(Routing.ROUTING_LEADER_ONLY)
                .setCredit(credit)
                .build();
    }

    /// Begins the request of any stream. Without `seeks_on_damage`, its broker validates each assignment's first read.
    static ConsumeInitial.Builder common(ReadOptions options, ClientConfig config) {
        var bytesMax = config.maxMessageBytes() >= 2 * LARGE_BATCH_BYTES_MAX ? LARGE_BATCH_BYTES_MAX : BATCH_BYTES_MAX;
        return ConsumeInitial.newBuilder()
                .setClientId(config.clientId())
                .setIsolation(options.isolation().toProto())
                .setForm(RecordForm.RECORD_FORM_BATCHES)
                .setRack(options.rack())
                // Cap the message size, because the last message may exceed the remaining credit by its own size.
                .setMaxBatchBytes(Math.min(bytesMax, Math.max(1, options.bufferBytes() / 2)));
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
            wanted.addPartitions(partition(reading, start(options, reading)));
        }
        return wanted.build();
    }

    static StartAt start(ConsumerOptions options, PartitionReading reading) {
        return reading.isStartUnknown()
                ? reading.ownStart()
                        .orElseGet(() -> options.partitions().getOrDefault(reading.partition(), options.start()))
                : StartAt.offset(reading.position());
    }

    static ExplicitPartition partition(PartitionReading reading, StartAt start) {
        var partition = ExplicitPartition.newBuilder()
                .setTopic(reading.partition().topic())
                .setPartition(reading.partition().partition())
                .setStart(ToProto.start(start));
        if (!reading.topicId().isEmpty()) {
            partition.setTopicId(reading.topicId());
        }
        reading.epoch().addTo(partition);
        return partition.build();
    }
}
