package io.weirlog.server.grpc.consume;

import io.weirlog.common.TopicPartition;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.ReadRefusal;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.Problem;
import io.weirlog.v1.StartPosition;
import java.util.Optional;

/// Translates read refusals into protobuf problems.
final class ReadProblems {
    private final TopicLookup topics;
    private final PartitionReads reads;

    ReadProblems(TopicLookup topics, PartitionReads reads) {
        this.topics = topics;
        this.reads = reads;
    }

    /// @param offset the offset that the client requested, if any
    Problem of(String topic, TopicPartition id, long offset, ReadRefusal refusal) {
        return switch (refusal) {
            // By now the metadata may name another leader, or no longer contain the partition.
            case ReadRefusal.NotLeader(), ReadRefusal.Loading() -> topics.notLeader(topic, id);
            case ReadRefusal.OutOfRange(var start, var end) -> ServerProblems.offsetOutOfRange(offset, start, end);
            case ReadRefusal.Truncated(var epoch, var endOffset) ->
                ServerProblems.truncated(offset, endOffset, epoch.value());
            case ReadRefusal.UnknownEpoch(var current) ->
                ServerProblems.invalidRequest(
                        "`last_leader_epoch` is not one that the partition has had: the latest is " + current);
            case ReadRefusal.Unreadable unreadable -> of(id, unreadable);
        };
    }

    Problem of(TopicPartition id, ReadRefusal.Unreadable refusal) {
        return switch (refusal) {
            case ReadRefusal.Overloaded(var limit) -> ServerProblems.overloaded(limit);
            case ReadRefusal.Corrupt() -> damaged(id);
            case ReadRefusal.StorageFailed(var message) -> ServerProblems.storageFailed(message);
        };
    }

    /// Clients retry `STORAGE_FAILED` and give up at `LOG_CORRUPT`, so the second waits until no repair can succeed.
    Problem damaged(TopicPartition id) {
        var hasOthers = topics.image()
                .partition(id)
                .filter(partition -> partition.replicas().size() > 1)
                .isPresent();
        return hasOthers && !reads.hasLostRecords(id)
                ? ServerProblems.storageFailed("its log is damaged there, and is being repaired from another replica")
                : ServerProblems.logCorrupt("the partition's log is damaged there; the broker's log names the file");
    }

    static Optional<Problem> ofEpochReadFrom(long readFrom, boolean hasEpoch, StartPosition position) {
        return hasEpoch && readFrom >= 0 && readFrom < position.getOffset()
                ? Optional.empty()
                : Optional.of(ServerProblems.invalidRequest(
                        "`epoch_read_from` needs `last_leader_epoch`, and must be an offset before the position; it is "
                                + readFrom));
    }
}
