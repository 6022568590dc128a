package io.weirlog.server.mover;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.Futures;
import io.weirlog.record.Compression;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.Appended;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.WriteRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// A topic that demands schemas, by each way in which gRPC clients and the broker itself write.
@Timeout(180)
class DemandedSchemasTest {
    private static final String REQUIRED = "value.schema.required";
    private static final String UNKNOWN = value(127);

    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node(
                    "demands",
                    folder -> NodeSetup.in(folder)
                            .withSchemas()
                            .with(NodeKeys.HTTP_PORT, "0")
                            .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                            .start())
            .untilClassEnds();

    private final TestNode node = SHARED.get();

    /// An id below 128 is text, which the fixtures take.
    private static String value(int id) {
        return "\0\0\0\0" + (char) id + "payload";
    }

    /// Returns a value with the id of a new schema.
    private static String register(TestNode node, String subject) {
        var text = "{'type':'record','name':'R','fields':[{'name':'f%s','type':'int','default':0}]}"
                .formatted(UUID.randomUUID().toString().replace('-', '_'));
        var schema = SchemaDefinition.newBuilder().setText(text.replace('\'', '"'));
        return value(node.client().schemas().register(subject, schema.build()).getId());
    }

    private String topic(String name) {
        node.create(SHARED.name(name), 1, Map.of(REQUIRED, "true"));
        return SHARED.name(name);
    }

    private static AppendRequest.Builder plain(String topic, String... values) {
        return appendOf(topic, 0, TestNode.records(values));
    }

    private static AppendRequest.Builder encoded(String topic, Compression compression, String... values) {
        return plain(topic).setBatch(ByteString.copyFrom(TestNode.batch(compression, values)));
    }

    private static Appended append(TestNode node, AppendRequest.Builder request) {
        return node.producer().append(request.build()).getResults(0).getAppended();
    }

    private static void write(TestNode node, String topic, String... values) {
        var request = WriteRequest.newBuilder().setRequestId(Uuids.bytes(UUID.randomUUID()));
        request.addRecordsBuilder()
                .setTopic(topic)
                .addAllRecords(TestNode.records(values).getRecordsList());
        node.transactions().write(request.build());
    }

    private static String refused(int index, Executable call) {
        var problem = problemOf(call);
        assertEquals(ErrorReason.ERROR_REASON_INVALID_RECORD, problem.getReason(), problem::toString);
        assertEquals(Integer.toString(index), problem.getMetadataOrThrow("record_index"));
        return problem.getMessage();
    }

    @Test
    void everyFormOfAppendNeedsAnIdOfItsSubject() {
        var topic = topic("forms");
        refused(0, () -> node.append(topic, 0, UNKNOWN));
        var good = register(node, topic + "-value");
        var foreign = register(node, topic + "-key");
        for (var bad : List.of(foreign, "text")) {
            var message = refused(1, () -> node.append(topic, 0, good, bad));
            assertTrue(message.contains("record 1") && message.contains(REQUIRED), message);
            refused(2, () -> append(node, encoded(topic, Compression.NONE, good, good, bad)));
            refused(2, () -> append(node, encoded(topic, Compression.GZIP, good, good, bad)));
            refused(1, () -> write(node, topic, good, bad));
        }
        assertEquals(List.of(), node.values(topic, 0));
        append(node, encoded(topic, Compression.GZIP, good));
        assertEquals(List.of(good), node.values(topic, 0));
        var tombstone = plain(topic);
        tombstone.getRecordsBuilder().addRecordsBuilder().setKey(ByteString.copyFromUtf8("key"));
        assertEquals(1, append(node, tombstone).getRecordCount());
        write(node, topic, good, register(node, topic + "-value"));
    }

    @Test
    void httpGetsTheSameRefusal() throws Exception {
        var request = HttpCalls.request(node.node, "/v1/topics/" + topic("http") + "/records");
        var answer = HttpCalls.body(400, request, "{\"records\":[{\"value\":\"text\"}]}");
        assertTrue(answer.contains(REQUIRED), answer);
    }

    @Test
    void aDeletedVersionRefusesNewBatchesButNoRepetition() {
        var topic = topic("deleted");
        var good = register(node, topic + "-value");
        var producer = ProducerSequence.newBuilder().setClientId("writer");
        var first = plain(topic, good).setProducer(producer);
        append(node, first);
        for (boolean permanent : List.of(false, true)) {
            node.client().schemas().delete(topic + "-value", OptionalInt.empty(), permanent);
            assertTrue(append(node, first).getRepeated());
            refused(0, () -> append(node, plain(topic, good).setProducer(producer.setBaseSequence(1))));
        }
    }

    @Test
    void eachWrongRecordOfAnIdempotentProducerFailsAlone() {
        var topic = topic("producer");
        var good = register(node, topic + "-value");
        var values = IntStream.range(0, 60)
                .mapToObj(i -> (i % 7 == 0 ? "text" : i % 3 == 0 ? UNKNOWN : good) + i)
                .toList();
        var options = ProducerOptions.builder().batchBytes(300).build();
        try (var producer = node.client().producer(options)) {
            var sent = values.stream()
                    .map(value -> producer.send(ProducerRecord.of(topic, value)))
                    .toList();
            for (int i = 0; i < values.size(); i++) {
                var reason = sent.get(i)
                        .handle((_, failure) -> Optional.ofNullable(failure)
                                .map(cause -> ((WeirlogException) Futures.cause(cause)).reason()));
                assertEquals(
                        values.get(i).startsWith(good)
                                ? Optional.empty()
                                : Optional.of(ErrorReason.ERROR_REASON_INVALID_RECORD),
                        reason.join());
            }
        }
        assertEquals(values.stream().filter(value -> value.startsWith(good)).toList(), node.values(topic, 0));
    }

    /// The others may have created the registry's topic meanwhile, and acknowledged the id.
    @Test
    @Tag("slow")
    void aLeaderWithoutControllersCannotKnowThatThereIsNoRegistry(@TempDir Path folder) {
        try (var cluster = new TestCluster(folder, 2, 1)) {
            cluster.start(1, 2);
            var leader = cluster.node(2);
            var topic = CreateTopicRequest.newBuilder().setName("t").putConfigs(REQUIRED, "true");
            topic.addReplicasBuilder().addBrokerIds(2);
            leader.admin().createTopic(topic.build());
            refused(0, () -> leader.append("t", 0, UNKNOWN));
            cluster.stop(1);
            var problem = problemOf(() -> append(leader, plain("t", UNKNOWN)));
            assertEquals(ErrorReason.ERROR_REASON_COORDINATOR_LOADING, problem.getReason(), problem::toString);
        }
    }

    @Test
    void importsAreNotChecked() {
        var topic = SHARED.name("imported");
        node.create(topic, 1, Map.of(REQUIRED, "true", "importing", "true"));
        append(node, encoded(topic, Compression.NONE, "text").setImported(true).setExpectedBaseOffset(0));
        assertEquals(List.of("text"), node.values(topic, 0));
    }

    @Test
    @Tag("slow")
    void aDelayedRecordIsCheckedAtItsPutAndThenNeverRefused() {
        var queue = SomeQueue.create(node, SHARED.name("jobs"));
        var good = register(node, queue.name() + "-value");
        queue.alterTopic(queue.name(), REQUIRED, "true");
        queue.alterTopic(queue.deadTopic(), REQUIRED, "true");
        refused(1, () -> queue.put(queue.request(0, good, UNKNOWN).setPartition(0)));
        refused(1, () -> queue.put(queue.request(60_000, good, UNKNOWN)));
        var put = queue.request(2_000, good).setRequestId(Uuids.bytes(UUID.randomUUID()));
        queue.put(put);
        node.client().schemas().delete(queue.name() + "-value", OptionalInt.empty(), false);
        assertTrue(queue.put(put).getRepeated());
        queue.settle(queue.take(1), JobOutcome.JOB_OUTCOME_BURY, "");
        queue.awaitValues(queue.deadTopic(), good);
        queue.awaitFigures(figures -> figures.getDead() == 1);
    }

    /// Only node 1 has the registry's port. Node 4 joins last, so it has no replica of an internal topic.
    @Test
    @Tag("slow")
    void aLeaderWithoutThePortChecksForwardedRecordsAndOutlastsTheRegistry(@TempDir Path folder) {
        try (var cluster = new TestCluster(folder, 4, 1).with(1, NodeKeys.SCHEMAS_PORT, "0")) {
            cluster.start(1, 2, 3);
            var origin = cluster.node(1);
            var good = register(origin, "t-value");
            var jobs = SomeQueue.create(origin, "jobs");
            jobs.put(jobs.request(60_000, "creates the topic of delayed records"));
            cluster.start(4);
            var leader = cluster.node(4);
            var topic = CreateTopicRequest.newBuilder().setName("t");
            topic.addReplicasBuilder().addBrokerIds(4);
            origin.admin().createTopic(topic.build());
            jobs.put(jobs.request(3_000, "early").setTopic("t"));
            for (var each : List.of(origin, leader)) {
                each.client().admin().alterTopic("t", Map.of(REQUIRED, "true"), Set.of());
            }
            await(
                    () -> "the delayed record is delivered",
                    () -> leader.values("t", 0).contains("early"));
            refused(1, () -> origin.append("t", 0, good, UNKNOWN));
            refused(1, () -> append(origin, encoded("t", Compression.ZSTD, good, UNKNOWN)));
            refused(1, () -> write(origin, "t", good, UNKNOWN));
            write(origin, "t", good);
            origin.append("t", 0, register(origin, "t-value"));

            List.of(3, 2, 1).forEach(cluster::stop);
            var hurried = plain("t", UNKNOWN).setTimeout(ProtoTimes.duration(4_000));
            var problem = problemOf(() -> append(leader, hurried));
            assertEquals(Status.Code.UNAVAILABLE.value(), problem.getCode(), problem::toString);
            assertEquals(ErrorReason.ERROR_REASON_COORDINATOR_LOADING, problem.getReason(), problem::toString);
            assertEquals(1, append(leader, plain("t", good)).getRecordCount());
        }
    }
}
