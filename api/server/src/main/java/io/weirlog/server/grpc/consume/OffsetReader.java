package io.weirlog.server.grpc.consume;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.OffsetQuery;
import io.weirlog.server.partition.OffsetResult;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.RecordCodec;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.StartPosition;
import java.util.concurrent.CompletableFuture;

/// Looks up offsets in the partitions that this broker leads. Translates between protobuf and [PartitionReads#list].
final class OffsetReader {
    private final PartitionReads reads;
    private final ReadProblems problems;

    OffsetReader(TopicLookup topics, PartitionReads reads) {
        this.reads = reads;
        this.problems = new ReadProblems(topics, reads);
    }

    /// Finds where a reader begins. An offset must be in the log or at its end.
    ///
    /// A follower resolves only explicit offsets. The log's ends and timestamps need the leader.
    CompletableFuture<Position> resolve(Cursor cursor, StartPosition start) {
        var topic = cursor.topic;
        var id = cursor.id;
        if (cursor.fromFollower && start.hasOffset() && reads.followerHas(id, start.getOffset())) {
            return CompletableFuture.completedFuture(new Position.At(new Offset(start.getOffset())));
        }
        return reads.list(id, query(start), cursor.isolation).thenApply(outcome -> switch (outcome) {
            case OffsetResult.Found(var offset, var _, var _) -> new Position.At(offset);
            case OffsetResult.TooLate(var end, var _) -> new Position.At(end);
            case OffsetResult.Refused(var refusal) ->
                new Position.Failed(problems.of(topic, id, start.getOffset(), refusal));
        });
    }

    private static OffsetQuery query(StartPosition start) {
        return switch (start.getPositionCase()) {
            case EARLIEST, POSITION_NOT_SET -> new OffsetQuery.Earliest();
            case LATEST -> new OffsetQuery.Latest();
            case TIMESTAMP -> new OffsetQuery.AtTime(RecordCodec.millis(start.getTimestamp()));
            case OFFSET -> new OffsetQuery.At(start.getOffset());
        };
    }

    /// Answers a query of ListOffsets, with everything but names and leader.
    ///
    /// @param isolation determines whether records of open transactions are visible
    CompletableFuture<ListedOffset.Builder> list(
            String topic, TopicPartition id, ListOffsetsPartition asked, IsolationLevel isolation) {
        var listed = ListedOffset.newBuilder();
        if (!asked.hasPosition() && (!asked.hasEndOfLeaderEpoch() || asked.getEndOfLeaderEpoch() < 0)) {
            return CompletableFuture.completedFuture(
                    listed.setProblem(ServerProblems.invalidRequest("the offset query is invalid")));
        }
        var query = asked.hasPosition()
                ? positionQuery(id, asked)
                : new OffsetQuery.EndOfEpoch(new LeaderEpoch(asked.getEndOfLeaderEpoch()));
        return reads.list(id, query, isolation).thenApply(outcome -> switch (outcome) {
            case OffsetResult.Found found -> put(id, query, found, asked.getCountRecords(), listed);
            case OffsetResult.TooLate(var _, var epoch) -> listed.setLeaderEpoch(epoch.value());
            case OffsetResult.Refused(var refusal) ->
                listed.setProblem(problems.of(topic, id, asked.getPosition().getOffset(), refusal));
        });
    }

    /// Makes a record count from a deleted offset begin at the log's start. Waiting for that offset's refusal would not
    /// do: it follows a leadership check, so the count would read the disk on the partition's owner thread.
    private OffsetQuery positionQuery(TopicPartition id, ListOffsetsPartition asked) {
        var query = query(asked.getPosition());
        var earliest = new OffsetQuery.Earliest();
        return asked.getCountRecords()
                        && query instanceof OffsetQuery.At(var offset)
                        && reads.listNow(id, earliest, IsolationLevel.READ_UNCOMMITTED)
                                        .outcome()
                                instanceof OffsetResult.Found start
                        && offset < start.offset().value()
                ? earliest
                : query;
    }

    private ListedOffset.Builder put(
            TopicPartition id,
            OffsetQuery query,
            OffsetResult.Found found,
            boolean counted,
            ListedOffset.Builder listed) {
        found.epoch().map(LeaderEpoch::value).ifPresent(listed::setLeaderEpoch);
        return switch (query) {
            case OffsetQuery.Earliest _, OffsetQuery.At _ -> withBacklog(id, found.offset(), counted, listed);
            case OffsetQuery.EndOfEpoch(var epoch) -> {
                listed.setExactEpochEnd(
                        reads.exactEndOfEpoch(id, epoch).map(Offset::value).orElse(0L));
                yield listed.setOffset(found.offset().value());
            }
            case OffsetQuery.AtTime _,
                    OffsetQuery.LatestTime _,
                    OffsetQuery.Latest _,
                    OffsetQuery.EarliestLocal _,
                    OffsetQuery.LatestArchived _,
                    OffsetQuery.EarliestPendingUpload _ -> {
                found.timestampMillis().ifPresent(millis -> listed.setTimestamp(ProtoTimes.timestamp(millis)));
                yield listed.setOffset(found.offset().value());
            }
        };
    }

    private ListedOffset.Builder withBacklog(
            TopicPartition id, Offset offset, boolean counted, ListedOffset.Builder listed) {
        reads.backlog(id, offset.value(), counted).ifPresent(backlog -> {
            backlog.firstMillis().ifPresent(millis -> listed.setTimestamp(ProtoTimes.timestamp(millis)));
            if (counted) {
                listed.setUnreadRecords(backlog.records());
            }
        });
        return listed.setOffset(offset.value());
    }
}
