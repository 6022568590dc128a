package io.weirlog.kafka.share;

import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.Reply;
import io.weirlog.log.LogSlice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;

/// Builds the response to one ShareFetch. Used by one thread at a time.
final class ShareFetchAnswer {
    private final ClusterView cluster;
    private final ShareFetchResponseData response = new ShareFetchResponseData();
    private final Map<SharePartition, PartitionData> entries = new HashMap<>();
    private final List<LogSlice> slices = new ArrayList<>();
    private long recordBytes;

    /// Replaces Kafka's class, which cannot wrap a finished body.
    static final class Response extends AbstractResponse {
        private final ShareFetchResponseData data;

        Response(ShareFetchResponseData data) {
            super(ApiKeys.SHARE_FETCH);
            this.data = data;
        }

        @Override
        public ApiMessage data() {
            return data;
        }

        @Override
        public Map<Errors, Integer> errorCounts() {
            var counts = new HashMap<Errors, Integer>();
            updateErrorCounts(counts, Errors.forCode(data.errorCode()));
            for (var topic : data.responses()) {
                for (var partition : topic.partitions()) {
                    updateErrorCounts(counts, Errors.forCode(partition.errorCode()));
                    updateErrorCounts(counts, Errors.forCode(partition.acknowledgeErrorCode()));
                }
            }
            return counts;
        }

        @Override
        public int throttleTimeMs() {
            return data.throttleTimeMs();
        }

        @Override
        public void maybeSetThrottleTimeMs(int millis) {
            data.setThrottleTimeMs(millis);
        }
    }

    ShareFetchAnswer(ClusterView cluster) {
        this.cluster = cluster;
    }

    private PartitionData entry(SharePartition partition) {
        return entries.computeIfAbsent(partition, _ -> {
            var topic = response.responses().find(partition.topic());
            if (topic == null) {
                topic = new ShareFetchableTopicResponse().setTopicId(partition.topic());
                response.responses().add(topic);
            }
            var entry =
                    new PartitionData().setPartitionIndex(partition.number()).setRecords(MemoryRecords.EMPTY);
            topic.partitions().add(entry);
            return entry;
        });
    }

    /// Lists a partition, and names its leader if the client has to go there.
    void add(SharePartition partition, Errors error) {
        var entry = entry(partition).setErrorCode(error.code());
        if (error != Errors.NOT_LEADER_OR_FOLLOWER) {
            return;
        }
        entry.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
        cluster.leader(PartitionAccess.id(partition)).ifPresent(leader -> {
            int id = leader.id().value();
            entry.currentLeader().setLeaderId(id).setLeaderEpoch(leader.epoch().value());
            if (response.nodeEndpoints().find(id) == null) {
                response.nodeEndpoints()
                        .add(new NodeEndpoint()
                                .setNodeId(id)
                                .setHost(leader.endpoint().host())
                                .setPort(leader.endpoint().port())
                                .setRack(leader.rack().orElse(null)));
            }
        });
    }

    void add(SharePartition partition, LeasedBatches batches) {
        add(partition, batches.error());
        recordBytes += entry(partition)
                .setRecords(batches.records())
                .setAcquiredRecords(batches.acquired())
                .records()
                .sizeInBytes();
        slices.addAll(batches.slices());
    }

    long recordBytes() {
        return recordBytes;
    }

    Reply reply(Acknowledgements acknowledgements, int leaseMillis) {
        acknowledgements
                .errors()
                .forEach((partition, error) -> entry(partition)
                        .setAcknowledgeErrorCode(error.error().code())
                        .setAcknowledgeErrorMessage(error.message()));
        return new Reply.Body(response.setAcquisitionLockTimeoutMs(leaseMillis), slices);
    }
}
