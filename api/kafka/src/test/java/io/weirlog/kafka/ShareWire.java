package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;

/// A member of a share group that works on partition 0 of a topic, request by request.
final class ShareWire implements AutoCloseable {
    final Wire wire;

    private final String group;
    private final String topic;
    private final Uuid id;
    private final String member = Uuid.randomUuid().toString();
    private int epoch;

    record Delivery(long offset, String value, int count) {}

    ShareWire(TestNode node, String group, String topic) throws IOException {
        this.wire = Wire.to(node);
        this.group = group;
        this.topic = topic;
        this.id = KafkaSide.topicId(node, topic);
    }

    /// The group has the name of the topic.
    static ShareWire joined(TestNode node, String topic) throws IOException {
        var member = new ShareWire(node, topic, topic);
        assertEquals(Errors.NONE, member.join());
        return member;
    }

    Errors join() throws IOException {
        var error = new AtomicReference<>(Errors.NONE);
        await(() -> {
            wire.ask(ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorRequestData().setKey(group));
            var answer = (ShareGroupHeartbeatResponse)
                    wire.ask(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, ShareSamples.join(group, member, topic));
            error.set(Errors.forCode(answer.data().errorCode()));
            return !(error.get().exception() instanceof RetriableException);
        });
        return error.get();
    }

    static AcknowledgementBatch batch(long first, long last, AcknowledgeType... types) {
        return new AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(Stream.of(types).map(type -> type.id).toList());
    }

    /// Returns the session's next request, in the mode `record_limit`.
    ShareFetchRequestData next(int recordsMax, AcknowledgementBatch... acknowledgements) {
        return ShareSamples.fetch(group, member, id, List.of(acknowledgements))
                .setShareSessionEpoch(epoch++)
                .setShareAcquireMode((byte) 1)
                .setMaxRecords(recordsMax)
                .setMaxWaitMs(15_000);
    }

    ShareFetchResponseData ask(ShareFetchRequestData request) throws IOException {
        return (ShareFetchResponseData)
                wire.ask(ApiKeys.SHARE_FETCH, 2, request).data();
    }

    List<Delivery> take(int recordsMax, AcknowledgementBatch... acknowledgements) throws IOException {
        return deliveries(ask(next(recordsMax, acknowledgements)));
    }

    Errors acknowledge(AcknowledgementBatch... acknowledgements) throws IOException {
        return Errors.forCode(partition(ask(next(0, acknowledgements))).acknowledgeErrorCode());
    }

    static PartitionData partition(ShareFetchResponseData answer) {
        assertEquals(Errors.NONE, Errors.forCode(answer.errorCode()));
        return answer.responses().stream()
                .map(one -> one.partitions().getFirst())
                .findFirst()
                .orElseGet(() -> new PartitionData().setRecords(MemoryRecords.EMPTY));
    }

    /// Also asserts that batches are valid, that offsets ascend, and that each acquired record was sent.
    static List<Delivery> deliveries(ShareFetchResponseData answer) {
        var partition = partition(answer);
        assertEquals(Errors.NONE, Errors.forCode(partition.errorCode()));
        assertEquals(Errors.NONE, Errors.forCode(partition.acknowledgeErrorCode()));
        var sent = new TreeMap<Long, String>();
        for (var batch : ShareFetchResponse.recordsOrFail(partition).batches()) {
            batch.ensureValid();
            for (var record : batch) {
                assertNull(sent.ceilingKey(record.offset()));
                sent.put(record.offset(), UTF_8.decode(record.value()).toString());
            }
        }
        var deliveries = new ArrayList<Delivery>();
        for (var range : partition.acquiredRecords()) {
            assertTrue(deliveries.isEmpty() || deliveries.getLast().offset() < range.firstOffset());
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                deliveries.add(new Delivery(offset, Admins.known(sent.get(offset)), range.deliveryCount()));
            }
        }
        return deliveries;
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
