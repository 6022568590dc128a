package io.weirlog.server.mover;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.PutResponse;
import io.weirlog.v1.QueueFigures;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.Record;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.Settlement;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.WriteRequest;
import io.weirlog.v1.WriteResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A queue with two attempts for each job, and topics for its jobs, results and dead letters.
public record SomeQueue(NodeCalls node, String name) {
    public static final int PARTITIONS = 3;

    public static SomeQueue create(NodeCalls node, String name) {
        return create(node, name, TestQueue.settings());
    }

    static SomeQueue create(NodeCalls node, String name, QueueSettings.Builder settings) {
        var queue = new SomeQueue(node, name);
        List.of(name, queue.deadTopic(), queue.results())
                .forEach(topic -> node.createTopic(topic, PARTITIONS, Map.of()));
        queue.calls().create(settings.setMaxAttempts(2).setDeadTopic(queue.deadTopic()));
        return queue;
    }

    public static Record.Builder record(String value) {
        return Record.newBuilder().setValue(ByteString.copyFromUtf8(value));
    }

    public String deadTopic() {
        return name + ".dead";
    }

    public String results() {
        return name + ".results";
    }

    public TestQueue calls() {
        return new TestQueue(node.channel, name);
    }

    public PutRequest.Builder request(long delayMillis, String... values) {
        return PutRequest.newBuilder()
                .setTopic(name)
                .setDelay(ProtoTimes.duration(delayMillis))
                .addAllRecords(NodeCalls.records(values).getRecordsList());
    }

    public PutResponse put(PutRequest.Builder request) {
        return calls().stub().put(request.build());
    }

    public List<Job> take(int count) {
        return calls().take(count);
    }

    public void settle(List<Job> jobs, JobOutcome outcome, String reason) {
        var request = SettleRequest.newBuilder().setQueue(name);
        jobs.forEach(job -> request.addSettlements(Settlement.newBuilder()
                .setReceipt(job.getReceipt())
                .setOutcome(outcome)
                .setReason(reason)));
        assertEquals(List.of(), calls().stub().settle(request.build()).getRefusedList());
    }

    /// Returns a request that writes one result and settles the jobs.
    public WriteRequest.Builder finishing(List<Job> jobs, String result) {
        return WriteRequest.newBuilder()
                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                .addRecords(TopicRecords.newBuilder().setTopic(results()).addRecords(record(result)))
                .setReceipts(JobReceipts.newBuilder()
                        .setQueue(name)
                        .addAllDone(jobs.stream().map(Job::getReceipt).toList()));
    }

    public WriteResponse write(WriteRequest.Builder request) {
        return node.transactions().write(request.build());
    }

    public long kick(long jobsMax) {
        return calls().stub()
                .kickQueue(KickQueueRequest.newBuilder()
                        .setQueue(name)
                        .setMaxJobs(jobsMax)
                        .build())
                .getKicked();
    }

    public void awaitFigures(Predicate<QueueFigures> condition) {
        await(() -> "the figures are " + calls().figures(), () -> condition.test(calls().figures()));
    }

    public List<ConsumedRecord> committed(String topic) {
        var request = FetchRequest.newBuilder().setIsolation(Isolation.ISOLATION_READ_COMMITTED);
        IntStream.range(0, PARTITIONS)
                .forEach(partition ->
                        request.addPartitionsBuilder().setTopic(topic).setPartition(partition));
        return node.fetchAvailable(request.build()).getPartitionsList().stream()
                .flatMap(partition -> partition.getRecords().getRecordsList().stream())
                .toList();
    }

    /// Waits for so many committed records, and checks that they have these values in any order.
    public List<ConsumedRecord> awaitValues(String topic, String... values) {
        await(
                () -> topic + " has " + committed(topic).size() + " records",
                () -> committed(topic).size() >= values.length);
        var records = committed(topic);
        assertEquals(
                Stream.of(values).sorted().toList(),
                records.stream()
                        .map(record -> record.getValue().toStringUtf8())
                        .sorted()
                        .toList());
        return records;
    }

    public void alterTopic(String topic, String config, String value) {
        node.client().admin().alterTopic(topic, Map.of(config, value), Set.of());
    }
}
