package io.weirlog.server.transaction;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.WriteKey;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.PartitionChooser;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.Compression;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.WriteRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/// Converts atomic write requests into plans, and refuses invalid ones before anything is written.
public final class WritePlans {
    private static final int TIMEOUT_MILLIS_DEFAULT = 30_000;
    private static final int TIMEOUT_MILLIS_MAX = 60_000;
    private static final int RECEIPTS_MAX = 10_000;

    private final TopicLookup topics;
    private final PartitionChooser chooser = new PartitionChooser();

    public WritePlans(TopicLookup topics) {
        this.topics = topics;
    }

    /// A request's plan, or its validation error.
    public sealed interface Read {
        record Plan(WritePlan plan) implements Read {}

        record Wrong(Problem problem) implements Read {}
    }

    /// Returns the topics that the request names.
    public static List<TopicLookup.Named> names(WriteRequest request) {
        return request.getRecordsList().stream()
                .map(records -> new TopicLookup.Named(records.getTopic(), records.getTopicId(), partition(records)))
                .toList();
    }

    private static OptionalInt partition(TopicRecords records) {
        return records.hasPartition() ? OptionalInt.of(records.getPartition()) : OptionalInt.empty();
    }

    public Read read(WriteRequest request) {
        var mistake = mistake(request);
        if (mistake.isPresent()) {
            return new Read.Wrong(ServerProblems.invalidRequest(mistake.get()));
        }
        Map<TopicPartition, Collected> parts = new LinkedHashMap<>();
        for (var records : request.getRecordsList()) {
            var problem = collect(records, parts);
            if (problem.isPresent()) {
                return new Read.Wrong(problem.get());
            }
        }
        return new Read.Plan(new WritePlan(
                Uuids.uuid(request.getRequestId()).map(id -> new WriteKey(id, contentHash(request))),
                parts(parts),
                request.hasOffsets() ? Optional.of(request.getOffsets()) : Optional.empty(),
                request.hasReceipts() ? Optional.of(request.getReceipts()) : Optional.empty(),
                request.hasTimeout() ? TransactionRpcs.millis(request.getTimeout()) : TIMEOUT_MILLIS_DEFAULT));
    }

    /// Assigns the records of one topic to its partitions.
    ///
    /// @throws ProblemException if clients cannot write to such a topic or partition
    public List<WritePlan.Part> parts(TopicRecords records) {
        Map<TopicPartition, Collected> parts = new LinkedHashMap<>();
        ProblemException.throwIfPresent(collect(records, parts));
        return parts(parts);
    }

    private static List<WritePlan.Part> parts(Map<TopicPartition, Collected> parts) {
        return parts.entrySet().stream()
                .map(part -> part.getValue().part(part.getKey()))
                .toList();
    }

    private static Optional<String> mistake(WriteRequest request) {
        var timeoutMillis = TransactionRpcs.millis(request.getTimeout());
        int receipts = request.getReceipts().getDoneCount();
        String message = null;
        if (Uuids.uuid(request.getRequestId()).isEmpty()) {
            message = "`request_id` must have 16 bytes, unique to each request: a random UUID, for instance; it has "
                    + request.getRequestId().size();
        } else if (request.getRecordsCount() == 0) {
            message = "`records` is empty: offsets alone are stored by GroupsService.CommitOffsets, and jobs alone are"
                    + " settled by QueueService.Settle";
        } else if (request.getRecordsList().stream().anyMatch(records -> records.getRecordsCount() == 0)) {
            message = "an entry of `records` has no records";
        } else if (request.getRecordsList().stream()
                .anyMatch(records -> records.getCompression() == Compression.UNRECOGNIZED)) {
            message = "`compression` is unknown to this version";
        } else if (request.hasOffsets() && request.getOffsets().getOffsetsCount() == 0) {
            message = "`offsets` names a group, and no offsets";
        } else if (request.hasReceipts() && (receipts < 1 || receipts > RECEIPTS_MAX)) {
            message = "`receipts` must have 1 to " + RECEIPTS_MAX + " receipts, not " + receipts;
        } else if (request.hasTimeout() && (timeoutMillis < 1 || timeoutMillis > TIMEOUT_MILLIS_MAX)) {
            message = "`timeout` must be between 1 and " + TIMEOUT_MILLIS_MAX + " ms, not " + timeoutMillis + " ms";
        }
        return Optional.ofNullable(message);
    }

    private Optional<Problem> collect(TopicRecords records, Map<TopicPartition, Collected> parts) {
        if (InternalTopics.isReadOnly(records.getTopic())) {
            return Optional.of(ServerProblems.internalTopic(records.getTopic()));
        }
        return switch (topics.find(records.getTopic(), records.getTopicId(), partition(records))) {
            case TopicLookup.Found.Nothing(var problem) -> Optional.of(problem);
            case TopicLookup.Found.Topic(var topic) -> {
                var list = RecordList.newBuilder()
                        .addAllRecords(records.getRecordsList())
                        .build();
                if (records.hasPartition()) {
                    collected(parts, new TopicPartition(topic.id(), records.getPartition()), records)
                            .addAllRecords(list.getRecordsList());
                } else {
                    chooser.choose(list, topic.partitions().size())
                            .forEach((partition, indexes) -> indexes.forEach(
                                    index -> collected(parts, new TopicPartition(topic.id(), partition), records)
                                            .addRecords(list.getRecords(index))));
                }
                yield Optional.empty();
            }
        };
    }

    private static RecordList.Builder collected(
            Map<TopicPartition, Collected> parts, TopicPartition id, TopicRecords records) {
        return parts.computeIfAbsent(
                        id, _ -> new Collected(records.getTopic(), records.getCompression(), RecordList.newBuilder()))
                .records();
    }

    private record Collected(String topic, Compression compression, RecordList.Builder records) {
        WritePlan.Part part(TopicPartition id) {
            return new WritePlan.Part(id, topic, compression, records.build());
        }
    }

    /// Hashes the request's content to distinguish a retry from a reused request id. It need not resist attacks.
    static long contentHash(WriteRequest request) {
        return hash(request.toBuilder()
                .clearRequestId()
                .clearTimeout()
                .clearInDoubt()
                .build());
    }

    public static long hash(MessageLite content) {
        var crc = new CRC32C();
        var bytes = CodedOutputStream.newInstance(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
        try {
            content.writeTo(bytes);
            bytes.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("a stream that goes nowhere", e);
        }
        return (long) content.getSerializedSize() << 32 | crc.getValue();
    }
}
