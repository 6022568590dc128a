package io.weirlog.kafka.records;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.api.ResponseEntries;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.OffsetQuery;
import io.weirlog.server.partition.OffsetResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/// Looks up where a leader epoch ends, so that a consumer can detect a truncation (KIP-320).
public final class OffsetForLeaderEpochHandler
        extends BrokerHandler<OffsetForLeaderEpochRequestData, OffsetForLeaderEpochResponseData> {
    public OffsetForLeaderEpochHandler(ServedBroker broker) {
        super(broker, ApiKeys.OFFSET_FOR_LEADER_EPOCH, 2, 4, (data, _) -> new OffsetsForLeaderEpochResponse(data));
        requiresForEach(
                Operation.DESCRIBE,
                ResourceType.TOPIC,
                OffsetForLeaderEpochRequestData::topics,
                OffsetForLeaderTopic::topic,
                OffsetForLeaderEpochResponseData::topics,
                (topic, error) -> ResponseEntries.epochEnds()
                        .setTopic(topic.topic())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new EpochEndOffset()
                                        .setPartition(partition.partition())
                                        .setErrorCode(error))
                                .toList()));
    }

    @Override
    protected CompletableFuture<Reply> handle(OffsetForLeaderEpochRequestData request, RequestContext context) {
        var answer = new OffsetForLeaderEpochResponseData();
        List<CompletableFuture<Void>> lookups = new ArrayList<>();
        for (var topic : request.topics()) {
            var entry = ResponseEntries.epochEnds().setTopic(topic.topic());
            answer.topics().add(entry);
            for (var wanted : topic.partitions()) {
                var response = new EpochEndOffset().setPartition(wanted.partition());
                entry.partitions().add(response);
                lookups.add(lookUp(topic.topic(), wanted, response));
            }
        }
        return Reply.whenAll(lookups, _ -> answer);
    }

    private CompletableFuture<Void> lookUp(String topic, OffsetForLeaderPartition wanted, EpochEndOffset response) {
        var id = partitions.find(topic, wanted.partition());
        var stale = id.map(known -> partitions.epochError(known, wanted.currentLeaderEpoch()))
                .orElse(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        if (id.isEmpty() || stale != Errors.NONE) {
            response.setErrorCode(stale.code());
            return CompletableFuture.completedFuture(null);
        }
        // An epoch that the partition has not had yet has no end: the answer's defaults say so. Only the
        // leader may say that, because a consumer takes it for a truncation.
        if (wanted.leaderEpoch() < 0
                || partitions.epochError(id.get(), wanted.leaderEpoch()) == Errors.UNKNOWN_LEADER_EPOCH) {
            if (!(partitions.view(id.get()) instanceof PartitionView.Leading)) {
                response.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
            }
            return CompletableFuture.completedFuture(null);
        }
        var query = new OffsetQuery.EndOfEpoch(new LeaderEpoch(wanted.leaderEpoch()));
        var reads = broker.entries().reads();
        return reads.list(id.get(), query, IsolationLevel.READ_UNCOMMITTED).thenAccept(outcome -> {
            switch (outcome) {
                case OffsetResult.Found(var offset, var _, var epoch) ->
                    response.setLeaderEpoch(epoch.orElseThrow().value()).setEndOffset(offset.value());
                case OffsetResult.TooLate _ -> {}
                case OffsetResult.Refused(var refusal) ->
                    response.setErrorCode(KafkaErrors.of(refusal).code());
            }
        });
    }
}
