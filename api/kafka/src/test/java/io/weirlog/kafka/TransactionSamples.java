package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddOffsetsToTxnResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/// Requests about transactions, for [Samples], of producers that [#make] begins.
final class TransactionSamples {
    static final String ID = "sample";
    /// Has a transaction open all the time.
    private static final String OPEN_ID = "open";
    private static final String OPEN_GROUP = "in a transaction";

    private static InitProducerIdResponseData producer = new InitProducerIdResponseData();
    private static InitProducerIdResponseData openProducer = new InitProducerIdResponseData();

    private TransactionSamples() {}

    static void make(TestNode node) throws IOException {
        try (var client = Wire.to(node)) {
            producer = begin(client, ID);
            openProducer = begin(client, OPEN_ID);
            var joined = (AddOffsetsToTxnResponse)
                    client.ask(ApiKeys.ADD_OFFSETS_TO_TXN, 4, offsets(OPEN_ID, openProducer, OPEN_GROUP));
            assertEquals(Errors.NONE.code(), joined.data().errorCode());
        }
    }

    /// Looks for the coordinator, as clients do, and begins a producer.
    static InitProducerIdResponseData begin(Wire client, String id) throws IOException {
        var lookup = new FindCoordinatorRequestData()
                .setKeyType(CoordinatorType.TRANSACTION.id())
                .setCoordinatorKeys(List.of(id));
        var init = new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
        while (true) {
            var found = (FindCoordinatorResponse) client.ask(ApiKeys.FIND_COORDINATOR, 4, lookup);
            var begun = (InitProducerIdResponse) client.ask(ApiKeys.INIT_PRODUCER_ID, 4, init);
            if (found.coordinators().getFirst().errorCode() == 0 && begun.error() == Errors.NONE) {
                return begun.data();
            }
            if (begun.error() != Errors.NOT_COORDINATOR && begun.error() != Errors.COORDINATOR_LOAD_IN_PROGRESS) {
                throw new AssertionError(begun);
            }
        }
    }

    private static AddOffsetsToTxnRequestData offsets(String id, InitProducerIdResponseData producer, String group) {
        return new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setGroupId(group);
    }

    /// Returns an abort marker for partition 0.
    static WriteTxnMarkersRequestData abort(String topic, long producerId) {
        var partitions = new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(List.of(0));
        return new WriteTxnMarkersRequestData()
                .setMarkers(List.of(
                        new WritableTxnMarker().setProducerId(producerId).setTopics(List.of(partitions))));
    }

    /// Empty if the API is not about transactions.
    static Optional<ApiMessage> request(ApiKeys key) {
        return Optional.ofNullable(
                switch (key) {
                    case ADD_PARTITIONS_TO_TXN -> {
                        var request = new AddPartitionsToTxnRequestData()
                                .setV3AndBelowTransactionalId(ID)
                                .setV3AndBelowProducerId(producer.producerId())
                                .setV3AndBelowProducerEpoch(producer.producerEpoch());
                        request.v3AndBelowTopics()
                                .add(new AddPartitionsToTxnTopic()
                                        .setName(Samples.TOPIC)
                                        .setPartitions(List.of(0, 1)));
                        yield request;
                    }
                    case ADD_OFFSETS_TO_TXN -> offsets(ID, producer, GroupSamples.GROUP);
                    case TXN_OFFSET_COMMIT ->
                        new TxnOffsetCommitRequestData()
                                .setTransactionalId(OPEN_ID)
                                .setProducerId(openProducer.producerId())
                                .setProducerEpoch(openProducer.producerEpoch())
                                .setGroupId(OPEN_GROUP)
                                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                                        .setName(Samples.TOPIC)
                                        .setPartitions(
                                                List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(1)))));
                    case END_TXN -> ending(ID, producer, true);
                    case WRITE_TXN_MARKERS -> abort(Samples.TOPIC, Long.MAX_VALUE);
                    case DESCRIBE_PRODUCERS ->
                        new DescribeProducersRequestData()
                                .setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                                        List.of(new DescribeProducersRequestData.TopicRequest()
                                                .setName(Samples.TOPIC)
                                                .setPartitionIndexes(List.of(0, 1)))));
                    case DESCRIBE_TRANSACTIONS ->
                        new DescribeTransactionsRequestData().setTransactionalIds(List.of(ID));
                    case LIST_TRANSACTIONS -> new ListTransactionsRequestData();
                    default -> null;
                });
    }

    static EndTxnRequestData ending(String id, InitProducerIdResponseData producer, boolean commits) {
        return new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setCommitted(commits);
    }
}
