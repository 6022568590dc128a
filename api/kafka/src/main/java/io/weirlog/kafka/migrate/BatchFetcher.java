package io.weirlog.kafka.migrate;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/// Fetches the raw batches of one partition, which Kafka's consumer would decode. Not thread-safe, except that another
/// thread may call [#close].
final class BatchFetcher implements AutoCloseable {
    /// The last Fetch version that identifies topics by name.
    private static final short VERSION_MAX = 12;

    private static final int BYTES_MAX = 4 << 20;
    private static final int WAIT_MILLIS = 500;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long PAUSE_MILLIS = 200;

    private final TopicPartition partition;
    private final Leaders leaders;
    private final BrokerRequests requests;
    private final CountDownLatch closed = new CountDownLatch(1);
    private @Nullable Node leader;

    /// Looks up the leader of a partition.
    interface Leaders {
        /// @throws SourceException if the lookup fails
        Optional<Node> of(TopicPartition partition);
    }

    BatchFetcher(TopicPartition partition, AdminClientConfig config, Leaders leaders) {
        this.partition = partition;
        this.leaders = leaders;
        this.requests = new BrokerRequests(config, partition.toString());
    }

    /// Reads batches from an offset on, up to the last stable offset; none if the offset is the end. Repeats requests
    /// that fail with a transient error.
    ///
    /// @return the partition's data, with the error `NONE` or `OFFSET_OUT_OF_RANGE`
    PartitionData fetch(long offset) throws InterruptedException {
        var deadlineNanos = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            Throwable failure;
            try {
                var answer = ask(offset);
                var error = Errors.forCode(answer.errorCode());
                if (error == Errors.NONE || error == Errors.OFFSET_OUT_OF_RANGE) {
                    return answer;
                }
                failure = error.exception();
            } catch (IOException | KafkaException e) {
                failure = e;
            }
            leader = null;
            var mayPass = failure instanceof IOException || failure instanceof RetriableException;
            if (!mayPass
                    || System.nanoTime() - deadlineNanos > 0
                    || closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                throw SourceException.of("cannot read " + partition + " at offset " + offset, failure);
            }
        }
    }

    private PartitionData ask(long offset) throws IOException {
        var node = leader();
        var wanted = new FetchRequest.PartitionData(
                Uuid.ZERO_UUID, offset, FetchRequest.INVALID_LOG_START_OFFSET, BYTES_MAX, Optional.empty());
        var request = FetchRequest.Builder.forConsumer(VERSION_MAX, WAIT_MILLIS, 1, Map.of(partition, wanted))
                .isolationLevel(IsolationLevel.READ_COMMITTED)
                .setMaxBytes(BYTES_MAX);
        var answer = requests.send(node, request, FetchResponse.class);
        if (answer.error() != Errors.NONE) {
            throw answer.error().exception();
        }
        return answer.data().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .findFirst()
                .orElseThrow(() -> new IOException(node + " answers without the partition"));
    }

    private Node leader() throws IOException {
        var known = leader;
        if (known == null) {
            known = leaders.of(partition).orElseThrow(() -> new IOException("the partition has no leader"));
            leader = known;
        }
        return known;
    }

    @Override
    public void close() {
        closed.countDown();
        requests.close();
    }
}
