package io.weirlog.kafka.records;

import static org.apache.kafka.common.requests.ListOffsetsRequest.DEBUGGING_REPLICA_ID;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIERED_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.MAX_TIMESTAMP;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.OffsetQuery;
import io.weirlog.server.partition.OffsetResult;
import io.weirlog.server.partition.ReadRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/// Looks up the offset of a time, or of either end of a log.
public final class ListOffsetsHandler extends BrokerHandler<ListOffsetsRequestData, ListOffsetsResponseData> {
    private static final byte READ_COMMITTED = 1;
    /// From this version on clients know the epoch of the leader that answers.
    private static final int EPOCHS_SINCE = 4;
    /// The first version whose clients understand `OFFSET_NOT_AVAILABLE` from a newly elected leader.
    private static final int NOT_AVAILABLE_SINCE = 5;

    private static final Map<Long, OffsetQuery> PLACES = Map.of(
            LATEST_TIMESTAMP, new OffsetQuery.Latest(),
            EARLIEST_TIMESTAMP, new OffsetQuery.Earliest(),
            MAX_TIMESTAMP, new OffsetQuery.LatestTime(),
            EARLIEST_LOCAL_TIMESTAMP, new OffsetQuery.EarliestLocal(),
            LATEST_TIERED_TIMESTAMP, new OffsetQuery.LatestArchived(),
            EARLIEST_PENDING_UPLOAD_TIMESTAMP, new OffsetQuery.EarliestPendingUpload());

    private final NamedPositions positions;

    public ListOffsetsHandler(ServedBroker broker, NamedPositions positions) {
        super(broker, ApiKeys.LIST_OFFSETS, 1, 11, (data, _) -> new ListOffsetsResponse(data));
        this.positions = positions;
        requiresForEach(
                Operation.DESCRIBE,
                ResourceType.TOPIC,
                ListOffsetsRequestData::topics,
                ListOffsetsTopic::name,
                ListOffsetsResponseData::topics,
                (topic, error) -> new ListOffsetsTopicResponse()
                        .setName(topic.name())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new ListOffsetsPartitionResponse()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error))
                                .toList()));
    }

    @Override
    protected CompletableFuture<Reply> handle(ListOffsetsRequestData request, RequestContext context) {
        var answer = new ListOffsetsResponseData();
        List<CompletableFuture<Void>> lookups = new ArrayList<>();
        for (var topic : request.topics()) {
            var entry = new ListOffsetsTopicResponse().setName(topic.name());
            answer.topics().add(entry);
            for (var wanted : topic.partitions()) {
                var response = new ListOffsetsPartitionResponse().setPartitionIndex(wanted.partitionIndex());
                entry.partitions().add(response);
                lookups.add(lookUp(topic.name(), wanted, request, new Listed(response, context.version())));
            }
        }
        return Reply.whenAll(lookups, _ -> {
            positions.known(context.connection().closed()).ifPresent(known -> note(answer, known));
            return answer;
        });
    }

    private void note(ListOffsetsResponseData answer, NamedPositions.OfConnection known) {
        for (var topic : answer.topics()) {
            for (var found : topic.partitions()) {
                partitions
                        .topic(Uuid.ZERO_UUID, topic.name())
                        .found()
                        .ifPresent(present -> known.listed(present, found.partitionIndex(), found.offset()));
            }
        }
    }

    private CompletableFuture<Void> lookUp(
            String topic, ListOffsetsPartition wanted, ListOffsetsRequestData request, Listed listed) {
        var id = partitions.find(topic, wanted.partitionIndex());
        var stale = id.map(known -> partitions.epochError(known, wanted.currentLeaderEpoch()))
                .orElse(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        if (stale != Errors.NONE || id.isEmpty()) {
            listed.failed(stale);
            return CompletableFuture.completedFuture(null);
        }
        var query = query(wanted.timestamp());
        if (query.isEmpty()) {
            listed.failed(Errors.UNSUPPORTED_VERSION);
            return CompletableFuture.completedFuture(null);
        }
        var reads = broker.entries().reads();
        var isolation = request.isolationLevel() == READ_COMMITTED
                ? IsolationLevel.READ_COMMITTED
                : IsolationLevel.READ_UNCOMMITTED;
        var found = request.replicaId() == DEBUGGING_REPLICA_ID
                ? reads.listInReplica(id.get(), query.get())
                : reads.list(id.get(), query.get(), isolation);
        return found.thenAccept(listed::complete);
    }

    /// Maps a timestamp to a query. Negative values name special positions, never times, so an unknown one yields
    /// empty.
    private static Optional<OffsetQuery> query(long timestamp) {
        return timestamp < 0
                ? Optional.ofNullable(PLACES.get(timestamp))
                : Optional.of(new OffsetQuery.AtTime(timestamp));
    }

    private record Listed(ListOffsetsPartitionResponse response, short version) {
        void complete(OffsetResult outcome) {
            switch (outcome) {
                case OffsetResult.Found(var offset, var timestamp, var epoch) -> {
                    response.setOffset(offset.value());
                    timestamp.ifPresent(response::setTimestamp);
                    if (version >= EPOCHS_SINCE) {
                        epoch.ifPresent(known -> response.setLeaderEpoch(known.value()));
                    }
                }
                // The response's default values mean that no such offset exists.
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
}
