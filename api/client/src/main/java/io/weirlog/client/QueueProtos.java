package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordHeader;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.Header;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueueSummary;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.Record;
import io.weirlog.v1.TopicRecords;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts between the protobuf messages about queues and the client's types.
final class QueueProtos {
    private QueueProtos() {}

    static ConsumerRecord record(io.weirlog.v1.Job job) {
        var record = job.getRecord();
        return new ConsumerRecord(
                new PartitionRef(job.getTopic(), job.getPartition()),
                record.getOffset(),
                record.hasTimestamp()
                        ? FromProto.instant(record.getTimestamp()).toEpochMilli()
                        : BatchFormat.NO_TIMESTAMP,
                record.hasKey() ? record.getKey().toByteArray() : null,
                record.hasValue() ? record.getValue().toByteArray() : null,
                record.getHeadersCount() == 0
                        ? List.of()
                        : record.getHeadersList().stream()
                                .map(QueueProtos::header)
                                .toList());
    }

    private static RecordHeader header(Header header) {
        return new RecordHeader(
                header.getKey(), header.hasValue() ? header.getValue().toByteArray() : null);
    }

    /// Groups records by their topic and the partition that they name, and keeps their order in each group.
    static List<TopicRecords> grouped(List<ProducerRecord> records) {
        record Target(String topic, OptionalInt partition) {}
        var groups = new LinkedHashMap<Target, TopicRecords.Builder>();
        for (var record : records) {
            var group = groups.computeIfAbsent(
                    new Target(record.topic(), record.partition()),
                    target -> TopicRecords.newBuilder().setTopic(target.topic()));
            record.partition().ifPresent(group::setPartition);
            group.addRecords(plain(record));
        }
        return groups.values().stream().map(TopicRecords.Builder::build).toList();
    }

    private static Record plain(ProducerRecord record) {
        var plain = Record.newBuilder();
        bytes(record.key()).ifPresent(plain::setKey);
        bytes(record.value()).ifPresent(plain::setValue);
        record.timestampMillis()
                .ifPresent(millis -> plain.setTimestamp(ToProto.timestamp(Instant.ofEpochMilli(millis))));
        for (var header : record.headers()) {
            var one = Header.newBuilder().setKey(header.key());
            bytes(header.value()).ifPresent(one::setValue);
            plain.addHeaders(one);
        }
        return plain.build();
    }

    private static Optional<ByteString> bytes(byte @Nullable [] bytes) {
        return Optional.ofNullable(bytes).map(ByteString::copyFrom);
    }

    static List<QueueTopic> topics(Map<String, Integer> priorities) {
        return priorities.entrySet().stream()
                .map(topic -> QueueTopic.newBuilder()
                        .setTopic(topic.getKey())
                        .setPriority(topic.getValue())
                        .build())
                .toList();
    }

    static QueueListing listing(QueueSummary queue) {
        var topics = new TreeMap<String, Integer>();
        queue.getTopicsList().forEach(topic -> topics.put(topic.getTopic(), topic.getPriority()));
        return new QueueListing(
                queue.getQueue(),
                topics,
                figures(queue.getFigures()),
                queue.getIdleWorkers(),
                FromProto.leader(queue.getCoordinator()));
    }

    private static QueueFigures figures(io.weirlog.v1.QueueFigures jobs) {
        return new QueueFigures(
                jobs.getReady(),
                jobs.getLeased(),
                jobs.getWaiting(),
                jobs.hasDelayed() ? OptionalLong.of(jobs.getDelayed()) : OptionalLong.empty(),
                jobs.getDying(),
                jobs.getDeadLetters(),
                jobs.getDone(),
                jobs.getDead(),
                jobs.getGone(),
                jobs.hasOldestAge() ? Optional.of(FromProto.duration(jobs.getOldestAge())) : Optional.empty());
    }

    static QueueDescription description(DescribeQueueResponse queue) {
        var settings = queue.getSettings();
        return new QueueDescription(
                listing(queue.getSummary()),
                new QueueDescription.Settings(
                        FromProto.duration(settings.getLease()),
                        settings.getMaxAttempts(),
                        FromProto.duration(settings.getBackoff()),
                        FromProto.duration(settings.getMaxBackoff()),
                        settings.getMaxOpenJobs(),
                        settings.getOrderByKey(),
                        Optional.of(settings.getDeadTopic()).filter(topic -> !topic.isEmpty())),
                queue.getPartitionsList().stream()
                        .filter(partition -> !partition.getTopic().isEmpty() && !partition.getOfDeadTopic())
                        .map(QueueProtos::partition)
                        .toList(),
                queue.getFull());
    }

    private static QueueDescription.Partition partition(QueuePartition one) {
        return new QueueDescription.Partition(
                new PartitionRef(one.getTopic(), one.getPartition()),
                one.hasStartOffset() ? OptionalLong.of(one.getStartOffset()) : OptionalLong.empty(),
                one.getNextOffset(),
                one.getEndOffset(),
                one.getOpenJobs(),
                one.hasProblem() ? Optional.of(WeirlogException.of(one.getProblem())) : Optional.empty());
    }
}
