package io.weirlog.simulation.cluster;

import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static io.weirlog.server.fixture.SomeRequests.openProduce;
import static io.weirlog.server.fixture.SomeRequests.produceRequest;
import static io.weirlog.server.fixture.SomeRequests.readerOf;
import static io.weirlog.server.fixture.SomeRequests.replicas;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Timestamp;
import io.grpc.stub.StreamObserver;
import io.weirlog.server.StreamProbe;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.v1.Assigned;
import io.weirlog.v1.Batch;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.Credit;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.Seek;
import io.weirlog.v1.StartPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;

/// Calls and streams to one broker of three, over partitions that others lead: partition 0 of the topic is led by
/// broker 1, partition 1 by broker 2, and partition 2 by broker 3.
abstract class StreamRelay {
    static final int PARTITIONS = 3;
    static final Credit PLENTY = creditOf(1_000_000, 1 << 30).build();

    VirtualCluster cluster;
    /// The topic of this test.
    String orders = "orders";

    /// Leaders that come back do not get their partitions back: the test says who leads.
    @BeforeEach
    void start() {
        cluster = new VirtualCluster(3, 1)
                .with(ControllerKeys.AUTO_LEADER_REBALANCE_ENABLE, "false")
                .startAll();
        create(orders);
    }

    void create(String topic) {
        cluster.node(1)
                .admin()
                .createTopic(topicRequest(topic, Map.of(), replicas(1, 2, 3), replicas(2, 3, 1), replicas(3, 2, 1)));
        cluster.awaitServing();
    }

    final class Producing {
        final StreamProbe<ProduceResponse> responses = new StreamProbe<>();
        final StreamObserver<ProduceRequest> requests;

        Producing(int node) throws InterruptedException {
            requests = ProducerServiceGrpc.newStub(cluster.node(node).channel).produce(responses);
            requests.onNext(openProduce());
            assertTrue(responses.next().hasInitial());
        }

        void append(long id, int partition, String... values) {
            requests.onNext(produceRequest(id, orders, partition, NodeCalls.records(values)));
        }
    }

    final class Consuming {
        final StreamProbe<ConsumeResponse> responses = new StreamProbe<>();
        final StreamObserver<ConsumeRequest> requests;
        final Map<Integer, Integer> partitions = new HashMap<>();
        final Map<Integer, List<String>> values = new HashMap<>();
        Assigned assigned = Assigned.getDefaultInstance();

        Consuming(int node) {
            requests = ConsumerServiceGrpc.newStub(cluster.node(node).channel).consume(responses);
        }

        Consuming begin(ConsumeInitial.Builder initial) throws InterruptedException {
            requests.onNext(openConsume(initial));
            assertTrue(responses.next().hasInitial());
            awaitAssigned();
            return this;
        }

        void awaitAssigned() throws InterruptedException {
            assigned = responses.next(ConsumeResponse::hasAssigned).getAssigned();
            assigned.getPartitionsList().forEach(each -> partitions.put(each.getAssignment(), each.getPartition()));
        }

        Batch batch() throws InterruptedException {
            var batch = responses.next(ConsumeResponse::hasBatch).getBatch();
            batch.getRecords()
                    .getRecordsList()
                    .forEach(record -> values.computeIfAbsent(
                                    partitions.get(batch.getAssignment()), _ -> new ArrayList<>())
                            .add(record.getValue().toStringUtf8()));
            return batch;
        }

        /// Reads on until so many records of the partition have come.
        List<String> read(int partition, int count) throws InterruptedException {
            while (values.getOrDefault(partition, List.of()).size() < count) {
                batch();
            }
            return values.getOrDefault(partition, List.of());
        }

        int assignment(int partition) {
            return partitions.entrySet().stream()
                    .filter(each -> each.getValue() == partition)
                    .mapToInt(Map.Entry::getKey)
                    .max()
                    .orElseThrow();
        }

        void send(ConsumeRequest.Builder request) {
            requests.onNext(request.build());
        }
    }

    ConsumeInitial.Builder whole() {
        return readerOf(orders).setCredit(PLENTY);
    }

    static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    void write(int partition, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            assertTrue(cluster.node(1)
                    .append(orders, partition, prefix + i)
                    .getFirst()
                    .hasAppended());
        }
    }

    static ConsumeRequest.Builder credit(long records, long bytes) {
        return ConsumeRequest.newBuilder().setCredit(creditOf(records, bytes));
    }

    static ConsumeRequest.Builder seek(int assignment, long id, StartPosition.Builder position) {
        return ConsumeRequest.newBuilder()
                .setSeek(Seek.newBuilder()
                        .setAssignment(assignment)
                        .setSeekId(id)
                        .setPosition(position));
    }

    static StartPosition at(long seconds) {
        return StartPosition.newBuilder()
                .setTimestamp(Timestamp.newBuilder().setSeconds(seconds))
                .build();
    }

    ExplicitPartition.Builder partition(int number) {
        return ExplicitPartition.newBuilder().setTopic(orders).setPartition(number);
    }

    int leaderOf(int partition) {
        return cluster.node(1)
                .describe(orders)
                .getPartitions(partition)
                .getLeader()
                .getBrokerId();
    }
}
