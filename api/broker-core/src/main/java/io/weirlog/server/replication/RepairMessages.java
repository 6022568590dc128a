package io.weirlog.server.replication;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.LogRef;
import io.weirlog.internal.v1.OffsetSpan;
import io.weirlog.internal.v1.ReadForRepairRequest;
import io.weirlog.internal.v1.ReadForRepairResponse;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.server.Uuids;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/// Converts repair requests and responses to and from protobuf.
public final class RepairMessages {
    private RepairMessages() {}

    public static LogRef log(TopicPartition id) {
        return LogRef.newBuilder()
                .setTopicId(Uuids.bytes(id.topicId()))
                .setPartition(id.partition())
                .build();
    }

    static OffsetSpan span(OffsetRange range) {
        return OffsetSpan.newBuilder()
                .setFrom(range.from().value())
                .setTo(range.to().value())
                .build();
    }

    public static List<OffsetSpan> spans(List<OffsetRange> ranges) {
        return ranges.stream().map(RepairMessages::span).toList();
    }

    /// Returns empty if the span is empty or has negative offsets.
    public static Optional<OffsetRange> range(OffsetSpan span) {
        return span.getFrom() >= 0 && span.getFrom() < span.getTo()
                ? Optional.of(OffsetRange.of(span.getFrom(), span.getTo()))
                : Optional.empty();
    }

    public static List<OffsetRange> ranges(List<OffsetSpan> spans) {
        return spans.stream().flatMap(span -> range(span).stream()).toList();
    }

    static ReadForRepairRequest.Builder message(TopicPartition id, RepairRequest request) {
        return ReadForRepairRequest.newBuilder()
                .setLog(log(id))
                .setOffsets(span(request.range()))
                .setLeaderEpoch(request.epoch().value())
                .setMayBeCleaned(request.mayBeCleaned());
    }

    /// Returns empty if the message is invalid.
    public static Optional<RepairRequest> read(ReadForRepairRequest message) {
        return range(message.getOffsets())
                .filter(_ -> message.getLeaderEpoch() >= 0)
                .map(range ->
                        new RepairRequest(range, new LeaderEpoch(message.getLeaderEpoch()), message.getMayBeCleaned()));
    }

    public static ReadForRepairResponse message(RepairAnswer answer) {
        var message = ReadForRepairResponse.newBuilder();
        switch (answer) {
            case RepairAnswer.Batches(var bytes, var next, var droppedDeletesEnd) ->
                message.setBatches(ReadForRepairResponse.Batches.newBuilder()
                        .setBytes(ByteString.copyFrom(bytes.duplicate()))
                        .setNextOffset(next.value())
                        .setDroppedDeletesEnd(droppedDeletesEnd.value()));
            case RepairAnswer.Damaged(var end) -> message.setDamagedUntil(end.value());
            case RepairAnswer.Deleted(var start) -> message.setDeletedUntil(start.value());
            case RepairAnswer.Absent() -> message.setAbsent(true);
            case RepairAnswer.Declined() -> message.setDeclined(true);
            case RepairAnswer.Unavailable() -> {}
        }
        return message.build();
    }

    static RepairAnswer read(ReadForRepairResponse message) {
        var batches = message.getBatches();
        if (LongStream.of(
                        batches.getNextOffset(),
                        batches.getDroppedDeletesEnd(),
                        message.getDamagedUntil(),
                        message.getDeletedUntil())
                .anyMatch(offset -> offset < 0)) {
            return new RepairAnswer.Unavailable();
        }
        return switch (message.getAnswerCase()) {
            case BATCHES ->
                new RepairAnswer.Batches(
                        ByteBuffer.wrap(batches.getBytes().toByteArray()),
                        new Offset(batches.getNextOffset()),
                        new Offset(batches.getDroppedDeletesEnd()));
            case DAMAGED_UNTIL -> new RepairAnswer.Damaged(new Offset(message.getDamagedUntil()));
            case DELETED_UNTIL -> new RepairAnswer.Deleted(new Offset(message.getDeletedUntil()));
            case ABSENT -> new RepairAnswer.Absent();
            case DECLINED -> new RepairAnswer.Declined();
            case ANSWER_NOT_SET -> new RepairAnswer.Unavailable();
        };
    }
}
