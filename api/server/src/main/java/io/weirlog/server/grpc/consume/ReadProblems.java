package io.weirlog.server.grpc.consume;

import io.weirlog.common.TopicPartition;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.ReadRefusal;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.Problem;

/// Puts into the contract's words why a partition was not read.
final class ReadProblems {
    private final TopicLookup topics;

    ReadProblems(TopicLookup topics) {
        this.topics = topics;
    }

    /// @param offset that the client asked for, if it did
    Problem of(String topic, TopicPartition id, long offset, ReadRefusal refusal) {
        return switch (refusal) {
            // The metadata may have another leader by now, or none of the partition.
            case ReadRefusal.NotLeader(), ReadRefusal.Loading() -> topics.notLeader(topic, id);
            case ReadRefusal.OutOfRange(var start, var end) -> ServerProblems.offsetOutOfRange(offset, start, end);
            case ReadRefusal.Truncated(var epoch, var endOffset) ->
                ServerProblems.truncated(offset, endOffset, epoch.value());
            case ReadRefusal.UnknownEpoch(var current) ->
                ServerProblems.invalidRequest(
                        "`last_leader_epoch` is not one that the partition has had: the latest is " + current);
            case ReadRefusal.Unreadable unreadable -> of(unreadable);
        };
    }

    static Problem of(ReadRefusal.Unreadable refusal) {
        return switch (refusal) {
            case ReadRefusal.Overloaded(var limit) -> ServerProblems.overloaded(limit);
            case ReadRefusal.Corrupt() ->
                ServerProblems.logCorrupt("the partition's log is damaged there; the broker's log names the file");
            case ReadRefusal.StorageFailed(var message) -> ServerProblems.storageFailed(message);
        };
    }
}
