package io.weirlog.server.group;

import static io.weirlog.coordinator.group.CommittedOffset.LATEST;

import io.weirlog.server.Positions;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.StartPosition;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Translates the offsets -1 and -2 of Kafka clients for gRPC clients, whose offsets are never negative. They stand for
/// the end and the start of the partition at the time of reading, which only its leader knows.
public final class NegativeOffsets {
    private final LogEnds ends;

    public NegativeOffsets(LogEnds ends) {
        this.ends = ends;
    }

    /// Whether the offset stands for the end of its partition.
    public static boolean isLatest(CommittedOffset offset) {
        return offset.hasNegativeOffset() && offset.getNegativeOffset() == LATEST;
    }

    /// Converts a committed offset to the position at which a consumer resumes.
    public static StartPosition position(CommittedOffset offset) {
        if (!offset.hasNegativeOffset()) {
            return StartPosition.newBuilder().setOffset(offset.getNextOffset()).build();
        }
        return isLatest(offset) ? Positions.LATEST : Positions.EARLIEST;
    }

    /// Resolves a negative offset to the log's start or end. Returns empty if the lookup of that position failed.
    public static Optional<CommittedOffset> resolved(
            CommittedOffset offset, ListedOffset earliest, ListedOffset latest) {
        return offset.hasNegativeOffset() ? at(offset, isLatest(offset) ? latest : earliest) : Optional.of(offset);
    }

    private static Optional<CommittedOffset> at(CommittedOffset offset, ListedOffset end) {
        return end.hasOffset()
                ? Optional.of(offset.toBuilder().setNextOffset(end.getOffset()).build())
                : Optional.empty();
    }

    /// Fails with a [ProblemException] if a leader cannot be asked.
    public CompletableFuture<FetchOffsetsResponse> resolved(FetchOffsetsResponse fetched) {
        var queries = fetched.getOffsetsList().stream()
                .filter(CommittedOffset::hasNegativeOffset)
                .map(offset -> Positions.query(
                        offset.getTopic(), offset.getTopicId(), offset.getPartition(), position(offset)))
                .toList();
        return ends.list(queries).thenCompose(listed -> {
            var answer = fetched.toBuilder();
            var next = listed.iterator();
            for (int i = 0; i < fetched.getOffsetsCount(); i++) {
                if (fetched.getOffsets(i).hasNegativeOffset()) {
                    var end = next.next();
                    var offset = at(fetched.getOffsets(i), end);
                    if (offset.isEmpty()) {
                        return ProblemException.failed(end.getProblem());
                    }
                    answer.setOffsets(i, offset.get());
                }
            }
            return CompletableFuture.completedFuture(answer.build());
        });
    }
}
