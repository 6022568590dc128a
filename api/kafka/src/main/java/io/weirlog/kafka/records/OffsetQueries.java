package io.weirlog.kafka.records;

import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIERED_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.MAX_TIMESTAMP;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.OffsetQuery;
import io.weirlog.server.partition.OffsetResult;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.ReadRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Looks up offsets: of times, of both ends of a log, and of the ends of leader epochs.
public final class OffsetQueries {
    private static final byte READ_COMMITTED = 1;
    /// From this version on clients know the epoch of the leader that answers.
    private static final int EPOCHS_SINCE = 4;
    /// From this version on clients know the error for a leader that has just begun.
    private static final int NOT_AVAILABLE_SINCE = 5;

    private final PartitionLookup partitions;
    private final PartitionReads reads;

    public OffsetQueries(PartitionLookup partitions, PartitionReads reads) {
        this.partitions = partitions;
        this.reads = reads;
    }

    public CompletableFuture<Reply> list(ListOffsetsRequestData request, RequestContext context) {
        var isolation = request.isolationLevel() == READ_COMMITTED
                ? IsolationLevel.READ_COMMITTED
                : IsolationLevel.READ_UNCOMMITTED;
        var answer = new ListOffsetsResponseData();
        List<CompletableFuture<Void>> looking = new ArrayList<>();
        for (var topic : request.topics()) {
            var told = new ListOffsetsTopicResponse().setName(topic.name());
            answer.topics().add(told);
            for (var wanted : topic.partitions()) {
                var response = new ListOffsetsPartitionResponse().setPartitionIndex(wanted.partitionIndex());
                told.partitions().add(response);
                looking.add(look(topic.name(), wanted, isolation, new Listed(response, context.version())));
            }
        }
        return whole(answer, looking);
    }

    private static CompletableFuture<Reply> whole(ApiMessage answer, List<CompletableFuture<Void>> looking) {
        return CompletableFuture.allOf(looking.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> Reply.of(answer));
    }

    private CompletableFuture<Void> look(
            String topic, ListOffsetsPartition wanted, IsolationLevel isolation, Listed listed) {
        var id = partitions.find(topic, wanted.partitionIndex());
        var stale = id.map(known -> partitions.epochError(known, wanted.currentLeaderEpoch()))
                .orElse(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        if (stale != Errors.NONE || id.isEmpty()) {
            listed.failed(stale);
            return CompletableFuture.completedFuture(null);
        }
        if (isOfTiers(wanted.timestamp())) {
            // Nothing is in tiered storage, or waits to be put there: the answer's defaults say so.
            return CompletableFuture.completedFuture(null);
        }
        var query = query(wanted.timestamp());
        if (query.isEmpty()) {
            listed.failed(Errors.UNSUPPORTED_VERSION);
            return CompletableFuture.completedFuture(null);
        }
        return reads.list(id.get(), query.get(), isolation).thenAccept(listed::told);
    }

    private static boolean isOfTiers(long timestamp) {
        return timestamp == LATEST_TIERED_TIMESTAMP || timestamp == EARLIEST_PENDING_UPLOAD_TIMESTAMP;
    }

    /// Negative times stand for places in the log. Empty for one that is not known: none is a time.
    private static Optional<OffsetQuery> query(long timestamp) {
        if (timestamp == LATEST_TIMESTAMP) {
            return Optional.of(new OffsetQuery.Latest());
        }
        if (timestamp == EARLIEST_TIMESTAMP || timestamp == EARLIEST_LOCAL_TIMESTAMP) {
            return Optional.of(new OffsetQuery.Earliest());
        }
        if (timestamp == MAX_TIMESTAMP) {
            return Optional.of(new OffsetQuery.LatestTime());
        }
        return timestamp < 0 ? Optional.empty() : Optional.of(new OffsetQuery.AtTime(timestamp));
    }

    private record Listed(ListOffsetsPartitionResponse response, short version) {
        void told(OffsetResult outcome) {
            switch (outcome) {
                case OffsetResult.Found(var offset, var timestamp, var epoch) -> {
                    response.setOffset(offset.value());
                    timestamp.ifPresent(response::setTimestamp);
                    if (version >= EPOCHS_SINCE) {
                        response.setLeaderEpoch(epoch.value());
                    }
                }
                // That there is no such offset is said by the answer's defaults.
                case OffsetResult.TooLate _ -> {}
                case OffsetResult.Refused(var refusal) -> failed(error(refusal));
            }
        }

        private Errors error(ReadRefusal refusal) {
            var error = KafkaErrors.of(refusal);
            return error == Errors.OFFSET_NOT_AVAILABLE && version < NOT_AVAILABLE_SINCE
                    ? Errors.LEADER_NOT_AVAILABLE
                    : error;
        }

        void failed(Errors error) {
            response.setErrorCode(error.code());
        }
    }

    public CompletableFuture<Reply> endOfEpoch(OffsetForLeaderEpochRequestData request, RequestContext context) {
        var answer = new OffsetForLeaderEpochResponseData();
        List<CompletableFuture<Void>> looking = new ArrayList<>();
        for (var topic : request.topics()) {
            var told = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            answer.topics().add(told);
            for (var wanted : topic.partitions()) {
                var response = new EpochEndOffset().setPartition(wanted.partition());
                told.partitions().add(response);
                looking.add(look(topic.topic(), wanted, response));
            }
        }
        return whole(answer, looking);
    }

    private CompletableFuture<Void> look(String topic, OffsetForLeaderPartition wanted, EpochEndOffset response) {
        var id = partitions.find(topic, wanted.partition());
        var stale = id.map(known -> partitions.epochError(known, wanted.currentLeaderEpoch()))
                .orElse(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        if (id.isEmpty() || stale != Errors.NONE) {
            response.setErrorCode(stale.code());
            return CompletableFuture.completedFuture(null);
        }
        // An epoch that the partition has not had yet has no end: the answer's defaults say so.
        if (wanted.leaderEpoch() < 0
                || partitions.epochError(id.get(), wanted.leaderEpoch()) == Errors.UNKNOWN_LEADER_EPOCH) {
            return CompletableFuture.completedFuture(null);
        }
        var query = new OffsetQuery.EndOfEpoch(new LeaderEpoch(wanted.leaderEpoch()));
        return reads.list(id.get(), query, IsolationLevel.READ_UNCOMMITTED).thenAccept(outcome -> {
            switch (outcome) {
                case OffsetResult.Found(var offset, var _, var epoch) ->
                    response.setLeaderEpoch(epoch.value()).setEndOffset(offset.value());
                case OffsetResult.TooLate _ -> {}
                case OffsetResult.Refused(var refusal) ->
                    response.setErrorCode(KafkaErrors.of(refusal).code());
            }
        });
    }
}
