package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.problemOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.weirlog.common.OffsetGaps;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.mirror.role.Failback;
import io.weirlog.mirror.role.Promotion;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.SiteStates;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.Refusals;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.Job;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.ListQueuesResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.Record;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.wire.Problems;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// A rehearsed failover leaves no trace, and never meets production (Y13).
@VirtualTime
@Tag("slow")
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class RehearsedFailoverTest {
    private static final String ORDERS = "orders";
    private static final String MAIL = "mail";

    private TwoSites sites;
    private VirtualNode a;
    private VirtualNode b;
    private Channel rehearsing;

    private void start(VirtualCluster east, VirtualCluster west) {
        sites = new TwoSites(east, west);
        a = east.node(1);
        b = west.node(1);
        rehearsing = asRehearsal(b);
        a.create(ORDERS, 1);
        a.append(ORDERS, 0, "one", "two");
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void theEndDiscardsAllThatTheRehearsalWrote() throws Exception {
        start(withRegistry(), withRegistry());
        var queue = TestQueue.withJobs(a, MAIL, "waiting").create(TestQueue.settings());
        put(queue, 20, "delayed");
        a.groups().commitOffsets(SomeRequests.commitRequest("billing", ORDERS, 1));
        register(a.channel, "copied");
        var mirror = sites.follow();
        var _ = sites.run(sites.b, sites.a);
        sites.awaitCheckpoint(mirror);
        var before = topics();
        long term = b.image().site().term();

        sites.rehearse(sites.b);
        var write = SomeRequests.writeRequest(Uuids.bytes(UUID.randomUUID()), ORDERS, "once");
        TransactionServiceGrpc.newBlockingStub(rehearsing).write(write);
        assertEquals(List.of("once"), rehearsed(ORDERS, 2));
        GroupsServiceGrpc.newBlockingStub(rehearsing)
                .commitOffsets(SomeRequests.commitRequest("billing", ORDERS, OffsetGaps.UNIT + 3));
        var jobs = new TestQueue(rehearsing, MAIL);
        assertEquals(List.of("waiting", "delayed"), finish(jobs, 2));
        put(jobs, 30, "rehearsed");
        register(rehearsing, "rehearsed");
        var admin = AdminServiceGrpc.newBlockingStub(rehearsing);
        admin.createTopic(SomeRequests.topicRequest("scratch", 1));
        new TestQueue(rehearsing, "scratch").create(TestQueue.settings());
        admin.alterTopic(SomeRequests.configRequest(ORDERS, "max.message.bytes", "2000"));
        a.append(ORDERS, 0, "three");
        assertEquals(List.of("waiting", "delayed"), finish(queue, 2));
        assertEquals(SiteImage.Role.PRIMARY, a.image().site().role());

        sites.demote(sites.b);
        assertEquals(before, topics());
        assertEquals(List.of(), b.image().trash().deleted().keySet().stream().toList());
        assertEquals(term, b.image().site().term());
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of(), sites.status(sites.b).problems());
        assertEquals(before, topics(), "nothing is copied again");

        sites.demote(sites.a);
        sites.promote(sites.b, false);
        sites.b.runFor(Duration.ofSeconds(40));
        assertEquals(List.of("waiting", "delayed"), b.committedValues(MAIL, 0));
        assertEquals(List.of(), new TestQueue(b.channel, MAIL).poll());
        assertEquals(List.of("copied"), b.client().schemas().subjects("", true));
        var offsets = FetchOffsetsRequest.newBuilder().setGroupId("billing").build();
        assertEquals(1, b.groups().fetchOffsets(offsets).getOffsets(0).getNextOffset());
        assertFalse(b.transactions().write(write).getRepeated());
        assertEquals(List.of("one", "two", "three", "once"), b.committedValues(ORDERS, 0));
    }

    @Test
    void aDelayedJobOfARealFailoverThatWasCalledOffDoesNotRunAgain() throws Exception {
        start(new VirtualCluster(1, 1), new VirtualCluster(1, 1));
        var queue = TestQueue.withJobs(a, MAIL, "waiting").create(TestQueue.settings());
        put(queue, 30, "delayed");
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
        }
        sites.promote(sites.b, true);
        sites.demote(sites.b);
        assertEquals(List.of("waiting", "delayed"), finish(queue, 2));
        new Failback(sites.site(sites.b), sites.site(sites.a), Duration.ofSeconds(30), Set.of()).run(_ -> {});
        sites.awaitCheckpoint(sites.run(sites.a, sites.b));

        sites.demote(sites.a);
        sites.promote(sites.b, false);
        sites.b.runFor(Duration.ofSeconds(40));
        assertEquals(List.of("waiting", "delayed"), b.committedValues(MAIL, 0));
        assertEquals(List.of(), new TestQueue(b.channel, MAIL).poll());
    }

    @Test
    void aRehearsalAndProductionNeverMeet() throws Exception {
        start(new VirtualCluster(1, 1), new VirtualCluster(1, 1));
        sites.assertFails(() -> sites.rehearse(sites.b), "only a standby can rehearse");
        sites.awaitCheckpoint(sites.follow());
        var append = SomeRequests.appendRequest(ORDERS, 0, NodeCalls.records("stray"));
        assertRefused(() -> ProducerServiceGrpc.newBlockingStub(asRehearsal(a)).append(append), "has none");

        sites.rehearse(sites.b);
        sites.rehearse(sites.b);
        assertRefused(() -> b.producer().append(append), "only the clients of its rehearsal");
        assertRefused(() -> b.fetch(ORDERS, 0, 0), "only the clients of its rehearsal");
        assertRefused(() -> b.admin().createTopic(SomeRequests.topicRequest("new", 1)), "standby");
        sites.assertFails(() -> sites.promote(sites.b, false), "weirlog mirror demote");

        assertEquals(List.of(), sites.status(sites.b).problems());
        sites.b.runFor(Duration.ofMinutes(2));
        var forgotten = sites.status(sites.b);
        assertEquals("rehearsing", forgotten.role());
        assertTrue(forgotten.problems().toString().contains("weirlog mirror demote"), forgotten::toString);
        await(() -> b.samples("weirlog_cluster_recovery_point_age", "").sum() > 100);

        sites.demote(sites.b);
        assertRefused(() -> rehearsed(ORDERS, 0), "has none");
        assertEquals(List.of("one", "two"), a.values(ORDERS, 0));
    }

    @Test
    void aFailoverEndsARehearsalThatBeganWithoutThePrimaryAndHasLostANode() throws Exception {
        start(new VirtualCluster(1, 1), new VirtualCluster(3, 3));
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        sites.a.kill(1);

        sites.rehearse(sites.b);
        ProducerServiceGrpc.newBlockingStub(rehearsing)
                .append(SomeRequests.appendRequest(ORDERS, 0, NodeCalls.records("rehearsed")));
        sites.b.kill(3);
        sites.promote(sites.b, true);
        b.append(ORDERS, 0, "real");

        assertEquals(SiteImage.Role.PRIMARY, b.image().site().role());
        assertEquals(List.of("real"), NodeCalls.values(b.fetchAvailable(ORDERS, 0, 2)));
        sites.b.start(3);
        b.awaitInSync(ORDERS, 3);
        assertEquals(0, sites.b.node(3).samples("weirlog_partitions_cut", "").sum());
    }

    @Test
    void aBrokerWithOldMetadataPassesOnNoWriteOfTheWrongKind() throws Exception {
        start(new VirtualCluster(1, 1), new VirtualCluster(3, 1));
        a.create("spread", 3);
        sites.awaitCheckpoint(sites.follow());
        int partition = ledBySecondNode("spread");
        var stray = SomeRequests.appendRequest("spread", partition, NodeCalls.records("stray"));
        var behind = sites.b.node(3);

        sites.rehearse(sites.b);
        sites.b.awaitServing();
        sites.b.cut(3, 1);
        new Promotion(new Site(b.client()), true, Duration.ofMinutes(1)).run(_ -> {});

        assertTrue(behind.image().isRehearsing());
        var problem = problemOf(
                () -> ProducerServiceGrpc.newBlockingStub(asRehearsal(behind)).append(stray));
        assertEquals(List.of(), b.committedValues("spread", partition), problem::toString);
    }

    @Test
    void aRequestThatWaitsForItsCoordinatorEndsWithTheRehearsal() throws Exception {
        start(new VirtualCluster(1, 1), new VirtualCluster(2, 1));
        sites.awaitCheckpoint(sites.follow());
        sites.rehearse(sites.b);
        var settings = TestQueue.settings().setDeadTopic("");
        new TestQueue(rehearsing, ORDERS).create(settings);

        sites.b.pause(2);
        var late = IntStream.range(0, 6)
                .mapToObj(number -> QueueServiceGrpc.newFutureStub(rehearsing)
                        .createQueue(CreateQueueRequest.newBuilder()
                                .setQueue("late-" + number)
                                .addTopics(QueueTopic.newBuilder().setTopic(ORDERS))
                                .setSettings(settings)
                                .build()))
                .toList();
        sites.b.runFor(Duration.ofMillis(500));
        become(SiteImage.Role.STANDBY);
        sites.b.resume(2);
        await(() -> late.stream().allMatch(Future::isDone));

        sites.b.awaitServing();
        assertEquals(
                ListQueuesResponse.getDefaultInstance(),
                QueueServiceGrpc.newBlockingStub(b.channel).listQueues(ListQueuesRequest.getDefaultInstance()));
    }

    @Test
    void aBrokerThatMissesTheEndKeepsTheEarlierRecordsOfACompactedTopic() throws Exception {
        start(new VirtualCluster(1, 1), new VirtualCluster(2, 1).with(TopicKeys.DEFAULT_REPLICATION_FACTOR, "1"));
        a.create("table", 2);
        int partition;
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
            partition = ledBySecondNode("table");
            a.producer()
                    .append(keyed("kept").toBuilder().setPartition(partition).build());
            sites.awaitCheckpoint(mirror);
        }
        b.admin().alterTopic(SomeRequests.configRequest("table", "cleanup.policy", "compact"));
        sites.rehearse(sites.b);
        sites.b.runFor(Duration.ofSeconds(10)); // The brokers save their watermarks.

        sites.b.kill(2);
        become(SiteImage.Role.STANDBY);
        sites.b.start(2);

        assertEquals(List.of("kept"), b.values("table", partition));
    }

    @Test
    void theEndAlsoDiscardsTheRecordsThatTookThePlaceOfLostOnes() throws Exception {
        start(new VirtualCluster(1, 1), new VirtualCluster(1, 1));
        a.create("frail", 1, Map.of("durability", "page-cache", "unclean.leader.election.enable", "true"));
        a.append("frail", 0, "one", "two");
        var folder = sites.b.dataDirectory(1).resolve("frail-0");
        var older = new TreeMap<Path, byte[]>();
        try (var mirror = sites.follow()) {
            sites.awaitCheckpoint(mirror);
            for (var file : sites.b.disk(1).files(folder)) {
                older.put(file, sites.b.disk(1).content(file));
            }
            a.append("frail", 0, "three", "four");
            sites.awaitCheckpoint(mirror);
        }
        sites.rehearse(sites.b);
        sites.b.kill(1);
        for (var file : sites.b.disk(1).files(folder)) {
            sites.b.disk(1).delete(file);
        }
        for (var file : older.entrySet()) {
            try (var out = sites.b.disk(1).openForWrite(file.getKey())) {
                out.write(0, ByteBuffer.wrap(file.getValue()));
            }
        }
        sites.b.start(1);
        b = sites.b.node(1);
        rehearsing = asRehearsal(b);
        sites.b.awaitServing();
        ProducerServiceGrpc.newBlockingStub(rehearsing)
                .append(SomeRequests.appendRequest("frail", 0, NodeCalls.records("rehearsed")));
        assertEquals(List.of("rehearsed"), rehearsed("frail", 2));

        sites.demote(sites.b);

        assertEquals(List.of("one", "two"), b.values("frail", 0));
        sites.awaitCheckpoint(sites.run(sites.a, sites.b));
        assertEquals(List.of("one", "two", "three", "four"), b.values("frail", 0));
    }

    private int ledBySecondNode(String topic) {
        return b.describe(topic).getPartitionsList().stream()
                .filter(one -> one.getLeader().getBrokerId() == 2)
                .findFirst()
                .orElseThrow()
                .getPartition();
    }

    private void become(SiteImage.Role role) {
        var now = b.image().site();
        var next = new SiteImage(role, now.term(), now.pair(), now.primary(), now.version());
        var command = new MetadataCommand.AlterSite(Uuids.newRequestId(), next, false);
        var done = assertInstanceOf(MetadataReply.Done.class, b.propose(command));
        await(() -> b.image().index() >= done.index());
    }

    @Test
    void nothingRemovesOrUploadsRecordsDuringARehearsal() throws Exception {
        var store = new FaultyStore();
        start(
                new VirtualCluster(1, 1),
                new VirtualCluster(1, 1)
                        .withArchive(store)
                        .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "1000")
                        .with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "500"));
        a.create(
                "table",
                1,
                Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0.01"));
        a.producer().append(keyed("kept"));
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);

        sites.rehearse(sites.b);
        var admin = AdminServiceGrpc.newBlockingStub(rehearsing);
        admin.alterTopic(SomeRequests.configRequest(ORDERS, "retention.ms", "1"));
        var producer = ProducerServiceGrpc.newBlockingStub(rehearsing);
        for (int round = 0; round < 4; round++) {
            producer.append(keyed("rehearsed"));
            producer.append(SomeRequests.appendRequest(ORDERS, 0, NodeCalls.records("rehearsed")));
            sites.b.runFor(Duration.ofSeconds(3));
        }
        assertTrue(admin.deleteRecords(SomeRequests.deletionRequest(ORDERS, 2))
                .getResults(0)
                .getProblem()
                .getMessage()
                .contains("rehearsal"));
        var deletion = DeleteTopicRequest.newBuilder().setName("table").build();
        assertTrue(problemOf(() -> admin.deleteTopic(deletion)).getMessage().contains("rehearsal"));

        sites.demote(sites.b);
        a.append(ORDERS, 0, "three");
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of("one", "two", "three"), b.values(ORDERS, 0));
        assertEquals(List.of("kept"), b.values("table", 0));
        await(() -> b.image()
                .topic(ORDERS)
                .flatMap(topic -> topic.archiveHead(0))
                .filter(head -> head.end().value() == 3)
                .isPresent());
    }

    private static VirtualCluster withRegistry() {
        return new VirtualCluster(1, 1).with(NodeKeys.SCHEMAS_PORT, "8081");
    }

    private static Channel asRehearsal(VirtualNode node) {
        var headers = new Metadata();
        headers.put(SiteStates.REHEARSAL_HEADER, "true");
        return ClientInterceptors.intercept(node.channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private List<String> rehearsed(String topic, long offset) {
        return NodeCalls.values(ConsumerServiceGrpc.newBlockingStub(rehearsing)
                .fetch(SomeRequests.fetchOf(topic, 0, offset).build())
                .getPartitions(0));
    }

    /// Returns the names, ids and configs of the standby's topics that are not internal.
    private Map<String, String> topics() {
        return b.image().topics().stream()
                .filter(topic -> SiteImage.isShared(topic.name()))
                .collect(Collectors.toMap(TopicImage::name, topic -> topic.id() + " " + topic.configs()));
    }

    private static AppendRequest keyed(String value) {
        var record =
                Record.newBuilder().setKey(ByteString.copyFromUtf8("key")).setValue(ByteString.copyFromUtf8(value));
        return SomeRequests.appendRequest("table", 0, SomeRequests.listOf(record));
    }

    private static void put(TestQueue queue, int seconds, String value) {
        queue.stub()
                .put(SomeRequests.putRequest(queue.name(), value).toBuilder()
                        .setDelay(ProtoTimes.duration(1_000L * seconds))
                        .build());
    }

    /// Waits for delayed jobs too.
    private static List<String> finish(TestQueue queue, int count) {
        var finished = new ArrayList<String>();
        await(() -> {
            var jobs = queue.poll();
            if (!jobs.isEmpty()) {
                assertEquals(List.of(), queue.done(jobs.toArray(Job[]::new)));
                finished.addAll(TestQueue.texts(jobs));
            }
            return finished.size() >= count;
        });
        return finished;
    }

    private static void register(Channel channel, String subject) {
        var schema = SchemaDefinition.newBuilder()
                .setText("{\"type\":\"fixed\",\"name\":\"%s\",\"size\":1}".formatted(subject));
        var request = RegisterSchemaRequest.newBuilder().setSubject(subject).setSchema(schema);
        Refusals.awaitAvailable(
                "a registry",
                () -> SchemaServiceGrpc.newBlockingStub(channel)
                        .registerSchema(request.build())
                        .hasVersion());
    }

    private static void assertRefused(Executable call, String words) {
        var problem = problemOf(call);
        assertTrue(Problems.isNotPrimary(problem) && problem.getMessage().contains(words), problem::toString);
    }
}
