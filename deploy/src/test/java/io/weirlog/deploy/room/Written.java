package io.weirlog.deploy.room;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;

/// Writes records at the Kafka port, and checks later that the topics hold exactly the acknowledged ones. Thread-safe.
final class Written {
    static final long NO_PRODUCER = -1;

    /// For each partition, the sum of the fingerprints of its acknowledged records.
    private final Map<String, AtomicLongArray> topics = new ConcurrentHashMap<>();

    private final Map<Long, MemoryRecords> lastBatches = new ConcurrentHashMap<>();
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong lastNumber = new AtomicLong();

    private static long fingerprint(long offset, long number) {
        return Long.rotateLeft((offset + 1) * 0x9E3779B97F4A7C15L, 31) * (2 * number + 1);
    }

    long count() {
        return count.get();
    }

    Set<String> topics() {
        return topics.keySet();
    }

    /// Writes one record to each partition, in one request. It waits for partitions that have no leader yet, or
    /// whose turn at the files has not come.
    void append(KafkaSocket socket, String topic, int partitions, long producer, int sequence, int valueBytes)
            throws IOException {
        var sums = topics.computeIfAbsent(topic, _ -> new AtomicLongArray(partitions));
        long number = lastNumber.incrementAndGet();
        var record = new SimpleRecord(
                System.currentTimeMillis(),
                ByteBuffer.allocate(valueBytes).putLong(number).array());
        var batch = producer == NO_PRODUCER
                ? MemoryRecords.withRecords(Compression.NONE, record)
                : MemoryRecords.withIdempotentRecords(Compression.NONE, producer, (short) 0, sequence, record);
        lastBatches.put(producer, batch);
        var left = new TreeSet<>(IntStream.range(0, partitions).boxed().toList());
        var failures = new ArrayList<String>();
        await(() -> topic + " takes records; it said " + failures.getLast(), SmallNode.PATIENCE, () -> {
            failures.clear();
            var answer = socket.ask(request(topic, left, batch), 9, ProduceResponseData.class);
            for (var result : answer.responses().iterator().next().partitionResponses()) {
                var error = Errors.forCode(result.errorCode());
                if (error == Errors.NONE) {
                    sums.addAndGet(result.index(), fingerprint(result.baseOffset(), number));
                    count.incrementAndGet();
                    left.remove(result.index());
                } else {
                    assertInstanceOf(RetriableException.class, error.exception(), result::toString);
                    failures.add(error + ": " + result.errorMessage());
                }
            }
            for (var failure : failures) {
                if (failure.startsWith(Errors.REQUEST_TIMED_OUT.name())
                        && !failure.contains("at its limit of open files")) {
                    throw new Refusal(failure);
                }
            }
            return left.isEmpty();
        });
    }

    void appendEverywhere(KafkaSocket socket) throws IOException {
        for (var topic : topics.entrySet()) {
            append(socket, topic.getKey(), topic.getValue().length(), NO_PRODUCER, 0, Long.BYTES);
        }
    }

    /// Sends a producer's last batch again. [#assertStored] fails if the node stores it a second time.
    void repeatLast(KafkaSocket socket, String topic, int partitions, long producer) throws IOException {
        var batch = Objects.requireNonNull(lastBatches.get(producer));
        var all = new TreeSet<>(IntStream.range(0, partitions).boxed().toList());
        var answer = socket.ask(request(topic, all, batch), 9, ProduceResponseData.class);
        for (var result : answer.responses().iterator().next().partitionResponses()) {
            assertEquals(Errors.NONE.code(), result.errorCode(), result::toString);
        }
    }

    private static ProduceRequestData request(String topic, Set<Integer> partitions, MemoryRecords batch) {
        var data = new ProduceRequestData.TopicProduceData().setName(topic);
        for (int partition : partitions) {
            data.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(batch));
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs((int) SmallNode.PATIENCE.toMillis());
        request.topicData().add(data);
        return request;
    }

    /// Reads all topics from their beginning to their end.
    void assertStored(KafkaSocket socket) throws IOException {
        for (var topic : topics.entrySet()) {
            var acknowledged = topic.getValue();
            var sums = read(socket, topic.getKey(), acknowledged.length());
            for (int partition = 0; partition < sums.length; partition++) {
                assertEquals(acknowledged.get(partition), sums[partition], topic.getKey() + "-" + partition);
            }
        }
    }

    private static long[] read(KafkaSocket socket, String topic, int partitions) throws IOException {
        var sums = new long[partitions];
        var next = new long[partitions];
        var left = new TreeSet<>(IntStream.range(0, partitions).boxed().toList());
        var errors = new TreeSet<Errors>();
        // A large heap holds hundreds of thousands of segments, so the deadline is for each advance.
        while (!left.isEmpty()) {
            long before = LongStream.of(next).sum();
            await(
                    () -> topic + " is read; " + left.size() + " partitions are left, " + errors,
                    SmallNode.PATIENCE,
                    () -> {
                        var answer = socket.ask(fetch(topic, left, next), 12, FetchResponseData.class);
                        for (var result : answer.responses().getFirst().partitions()) {
                            int partition = result.partitionIndex();
                            errors.add(Errors.forCode(result.errorCode()));
                            for (var record :
                                    FetchResponse.recordsOrFail(result).records()) {
                                assertEquals(next[partition]++, record.offset());
                                sums[partition] += fingerprint(
                                        record.offset(), record.value().getLong());
                            }
                            if (result.errorCode() == Errors.NONE.code() && next[partition] == result.highWatermark()) {
                                left.remove(partition);
                            }
                        }
                        return left.isEmpty() || LongStream.of(next).sum() > before;
                    });
        }
        return sums;
    }

    /// Returns a fetch without a session.
    static FetchRequestData fetch(String topic, Set<Integer> partitions, long[] offsets) {
        var data = new FetchRequestData.FetchTopic().setTopic(topic);
        for (int partition : partitions) {
            data.partitions()
                    .add(new FetchRequestData.FetchPartition()
                            .setPartition(partition)
                            .setFetchOffset(offsets[partition])
                            .setPartitionMaxBytes(1 << 20));
        }
        return new FetchRequestData().setMaxBytes(50 << 20).setTopics(List.of(data));
    }
}
