package io.weirlog.kafka.transaction;

import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.ServedApi;
import io.weirlog.kafka.group.GroupCalls;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.TopicLookup;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// The rows of `ServedApis` about transactions.
public final class TransactionApis {
    /// Clients of Kafka 4.x use KIP-890's second version if the cluster has this feature at this level.
    private static final String FEATURE = "transaction.version";
    private static final short FEATURE_LEVEL = 2;

    private final TopicLookup topics;
    private final TransactionRequests requests;
    private final TxnOffsetCommitHandler offsets;
    private final TransactionDescriptions descriptions;
    private final DescribeProducersHandler producers;

    public TransactionApis(ServedBroker broker, PartitionLookup partitions) {
        this.topics = broker.topics();
        var means = broker.means();
        var calls = new TransactionCalls(topics, broker.entries().transactions(), means.executor());
        this.requests = new TransactionRequests(topics, partitions, calls);
        var groups = broker.entries().groups();
        this.offsets = new TxnOffsetCommitHandler(
                topics, partitions, groups, new GroupCalls(groups, topics, means.executor()));
        this.descriptions = new TransactionDescriptions(topics, calls, means.clock());
        this.producers =
                new DescribeProducersHandler(partitions, broker.entries().partitions());
    }

    /// Tells clients how transactions work here.
    public void announce(ApiVersionsResponseData answer) {
        var image = topics.image();
        if (!Feature.TRANSACTIONS.isIn(image.featureLevel())) {
            return;
        }
        answer.setFinalizedFeaturesEpoch(image.index());
        answer.supportedFeatures()
                .add(new SupportedFeatureKey()
                        .setName(FEATURE)
                        .setMinVersion((short) 1)
                        .setMaxVersion(FEATURE_LEVEL));
        answer.finalizedFeatures()
                .add(new FinalizedFeatureKey()
                        .setName(FEATURE)
                        .setMinVersionLevel(FEATURE_LEVEL)
                        .setMaxVersionLevel(FEATURE_LEVEL));
    }

    /// For producers that begin.
    public TransactionRequests requests() {
        return requests;
    }

    public List<ServedApi<?>> rows() {
        return List.of(
                // Later versions are for Kafka's brokers among themselves.
                ServedApi.of(
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        0,
                        3,
                        AddPartitionsToTxnRequestData.class,
                        requests::addPartitions),
                ServedApi.of(ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4, AddOffsetsToTxnRequestData.class, requests::addOffsets),
                ServedApi.of(ApiKeys.END_TXN, 0, 5, EndTxnRequestData.class, requests::end),
                ServedApi.of(ApiKeys.TXN_OFFSET_COMMIT, 0, 5, TxnOffsetCommitRequestData.class, offsets::commit),
                ServedApi.of(ApiKeys.DESCRIBE_PRODUCERS, 0, 0, DescribeProducersRequestData.class, producers::describe),
                ServedApi.of(
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        0,
                        0,
                        DescribeTransactionsRequestData.class,
                        descriptions::describe),
                ServedApi.of(ApiKeys.LIST_TRANSACTIONS, 0, 2, ListTransactionsRequestData.class, descriptions::list));
    }
}
