package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.mirror.Mirror;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.Staging;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.Positions;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.request.ProblemException;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupOffsets;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordForm;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.TransactionOutcome;
import io.weirlog.v1.WriteRequest;
import io.weirlog.wire.MirrorMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A failover keeps each transaction whole, or not at all.
@VirtualTime
@Tag("slow")
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class MirroredTransactionsTest {
    /// No test lasts until the second checkpoint, unless it asks for that.
    private static final Duration RARELY = Duration.ofSeconds(30);

    private TwoSites sites;
    private VirtualNode a;
    private VirtualNode b;

    private void start(TwoSites started, String... topics) {
        sites = started;
        a = sites.a.node(1);
        b = sites.b.node(1);
        List.of(topics).forEach(topic -> a.create(topic, 1));
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void anOpenTransactionNeitherStopsTheCopyNorTearsOthers() throws Exception {
        start(new TwoSites(), "debits", "credits");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        var _ = begin(a, "credits", "undecided");
        var transfers = IntStream.range(0, 20).mapToObj(number -> "t" + number).toList();
        transfers.forEach(transfer -> write(a, transfer, "debits", "credits"));
        sites.a.runFor(TwoSites.INTERVAL.multipliedBy(3));

        failOver(mirror);

        assertEquals(transfers, committed(b, "debits"));
        assertEquals(transfers, committed(b, "credits"));
    }

    @Test
    void resultsStayOnlyWithTheirGroupsOffsets() throws Exception {
        start(new TwoSites(), "input", "results");
        a.write("input", 0, 0, 3);
        process(a, 0);
        var mirror = followRarely();
        process(a, 1);
        begin(a, "results", "aborted").accept(TransactionOutcome.TRANSACTION_OUTCOME_ABORT);
        process(a, 2);
        a.append("results", 0, "plain");
        awaitCopy("results");

        failOver(mirror);

        assertEquals(List.of("r0", "plain"), committed(b, "results"));
        for (long offset = position(b); offset < 3; offset++) {
            process(b, offset);
        }
        sites.b.restart(1);
        sites.b.awaitServing();
        assertEquals(List.of("r0", "plain", "r1", "r2"), committed(sites.b.node(1), "results"));
    }

    @Test
    void resultsStayOnlyWithTheirSettlements() throws Exception {
        start(new TwoSites(), "jobs", "results");
        QueueServiceGrpc.newBlockingStub(a.channel)
                .createQueue(CreateQueueRequest.newBuilder()
                        .setQueue("workers")
                        .addTopics(QueueTopic.newBuilder().setTopic("jobs"))
                        .build());
        a.append("jobs", 0, "early", "late");
        assertTrue(work(a));
        var mirror = followRarely();
        assertTrue(work(a));
        awaitCopy("results");

        failOver(mirror);

        assertTrue(work(b));
        assertFalse(work(b));
        assertEquals(List.of("early", "late"), committed(b, "results"));
    }

    @Test
    void anAbortedPutLeavesNoJobBesideTheImportedOnes() throws Exception {
        start(new TwoSites(), "jobs", "results");
        var queues = QueueServiceGrpc.newBlockingStub(a.channel);
        queues.createQueue(CreateQueueRequest.newBuilder()
                .setQueue("workers")
                .addTopics(QueueTopic.newBuilder().setTopic("jobs"))
                .build());
        var take = TakeRequest.newBuilder().setQueue("workers").setLease(ProtoTimes.duration(600_000));
        write(a, "held", "jobs");
        assertEquals(1, queues.take(take.build()).getJobsCount());
        write(a, "done", "jobs");
        assertTrue(work(a));
        var mirror = followRarely();
        queues.put(SomeRequests.putRequest("jobs", "late").toBuilder()
                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                .build());
        assertEquals(1, queues.take(take.build()).getJobsCount());
        a.append("jobs", 0, "plain");
        awaitCopy("jobs");

        failOver(mirror);

        assertTrue(work(b));
        assertTrue(work(b));
        assertFalse(work(b));
        assertEquals(List.of("done", "held", "plain"), committed(b, "results"));
    }

    @Test
    void abortsReachBackOverSegmentsAndRestarts() throws Exception {
        start(new TwoSites());
        a.create("orders", 1, Map.of("segment.ms", "200"));
        write(a, "early", "orders");
        var mirror = followRarely();
        for (int round = 0; round < 4; round++) {
            write(a, "late", "orders");
            var transaction = begin(a, "orders", "aborted");
            awaitCopy("orders");
            transaction.accept(TransactionOutcome.TRANSACTION_OUTCOME_ABORT);
            begin(a, "orders", "late").accept(TransactionOutcome.TRANSACTION_OUTCOME_COMMIT);
            sites.a.runFor(Duration.ofSeconds(1));
        }
        a.append("orders", 0, "plain");
        awaitCopy("orders");
        mirror.close();
        sites.b.restart(1);
        sites.b.awaitServing();

        sites.promote(sites.b, true);

        for (IntConsumer end : List.<IntConsumer>of(sites.b::crash, sites.b::stop)) {
            end.accept(1);
            sites.b.start(1);
            sites.b.awaitServing();
            assertEquals(List.of("early", "plain"), committed(sites.b.node(1), "orders"));
        }
    }

    @Test
    void aPartitionWithoutALeaderDelaysNoWrite() throws Exception {
        start(new TwoSites(new VirtualCluster(3, 3), new VirtualCluster(1, 1)));
        for (int broker : List.of(1, 3)) {
            var topic = CreateTopicRequest.newBuilder().setName("on-" + broker);
            topic.addReplicasBuilder().addBrokerIds(broker);
            a.admin().createTopic(topic.build());
        }
        sites.awaitCheckpoint(sites.follow());
        write(a, "first", "on-1");
        sites.a.kill(3);
        sites.a.runFor(Duration.ofSeconds(30));
        long pauses = sites.a.calls("PauseCommits");

        for (int writes = 0; writes < 100; writes++) {
            long sinceNanos = System.nanoTime();
            write(a, "next", "on-1");
            var took = Duration.ofNanos(System.nanoTime() - sinceNanos);
            assertTrue(took.toMillis() < 300, took::toString);
            sites.a.runFor(Duration.ofMillis(170));
        }

        assertTrue(sites.a.calls("PauseCommits") > pauses);
    }

    @Test
    void aPromotionCommitsTheOffsetsOfAnInterruptedCheckpoint() throws Exception {
        start(new TwoSites(), "input", "results");
        a.write("input", 0, 0, 3);
        process(a, 0);
        followRarely().close();
        var mark = b.image().topic("input").orElseThrow().configs().getOrDefault(MirrorMark.CONFIG, "");
        var former =
                SomeRequests.commitRequest("readers", "input", 0).toBuilder().putIfMirror("input", mark);
        var site = sites.site(sites.b);
        site.call(GroupsServiceGrpc.getCommitOffsetsMethod(), former.build());
        var log = new StateLog(site);
        var checkpoint = log.read().get(Kind.CHECKPOINT).orElseThrow().toBuilder();
        log.write(new Changes()
                .put(
                        Kind.CHECKPOINT,
                        checkpoint
                                .setRecoveryMillis(checkpoint.getRecoveryMillis() - 1)
                                .build()));
        assertEquals(0, position(b));

        sites.promote(sites.b, true);

        assertEquals(List.of("r0"), committed(b, "results"));
        assertEquals(1, position(b));
    }

    @Test
    void largeChangesOfTheStateTakeEffectTogether() throws Exception {
        start(new TwoSites());
        sites.demote(sites.b);
        var counts = new TreeSet<Integer>();
        for (int calls = 0; !counts.contains(3); calls++) {
            var left = new AtomicInteger(calls);
            var log = new StateLog(sites.site(sites.b));
            var dying = new StateLog(new Site(b.client(), () -> left.getAndDecrement() <= 0), log.read());
            var large =
                    CheckpointReader.newBuilder().setName("x".repeat(600_000)).build();
            var changes = new Changes()
                    .put(Kind.GROUP, "a", large)
                    .put(Kind.GROUP, "b", large)
                    .put(Kind.GROUP, "c", large);
            assertThrows(ProblemException.class, () -> new Staging(dying).update(_ -> changes));
            var _ = log.read();
            new Staging(log).finish();
            counts.add(log.state().count(Kind.GROUP));
        }
        assertEquals(Set.of(0, 3), counts);
    }

    @Test
    void aDelayedJobWhoseDeliveryIsAbortedIsDeliveredAgain() throws Exception {
        start(new TwoSites(), "jobs");
        var put = SomeRequests.putRequest("jobs", "due").toBuilder().setDelay(ProtoTimes.duration(10_000));
        QueueServiceGrpc.newBlockingStub(a.channel).put(put.build());
        var mirror = followRarely();
        await(() -> committed(b, "jobs").equals(List.of("due")));

        failOver(mirror);

        sites.b.runFor(Duration.ofSeconds(2));
        assertEquals(List.of("due"), committed(b, "jobs"));
        assertTrue(sites.notes.stream().anyMatch(note -> note.contains("are aborted")), sites.notes::toString);
    }

    @Test
    void aTransactionWhoseMarkerIsCompactedAwayDoesNotStayOpen() throws Exception {
        start(new TwoSites(
                new VirtualCluster(1, 1).with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "200"), new VirtualCluster(1, 1)));
        a.create(
                "state",
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "200",
                        "min.cleanable.dirty.ratio",
                        "0",
                        "delete.retention.ms",
                        "200"));
        write(a, "first", "state");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        var transaction = begin(a, "state", "aborted");
        awaitCopy("state");
        mirror.close();
        transaction.accept(TransactionOutcome.TRANSACTION_OUTCOME_ABORT);
        for (int update = 0; update < 8; update++) {
            begin(a, "state", "v" + update).accept(TransactionOutcome.TRANSACTION_OUTCOME_COMMIT);
            sites.a.runFor(Duration.ofSeconds(1));
        }
        var uncommitted = SomeRequests.fetchOf("state", 0, 3).setForm(RecordForm.RECORD_FORM_BATCHES);
        var batches = a.fetchAvailable(uncommitted.build()).getPartitions(0).getBatches();
        assertTrue(RecordBatch.of(batches.asReadOnlyByteBuffer()).baseOffset() > 3, "the source has kept the marker");

        sites.awaitCheckpoint(sites.run(sites.a, sites.b));

        var values = committed(b, "state");
        assertEquals("v7", values.getLast());
        assertFalse(values.contains("aborted"), values::toString);
    }

    @Test
    void theEndOfARehearsalTakesItsAbortsBack() throws Exception {
        start(new TwoSites(), "orders");
        var mirror = followRarely();
        write(a, "late", "orders");
        var transaction = begin(a, "orders", "open");
        awaitCopy("orders");
        mirror.close();

        sites.rehearse(sites.b);
        assertTrue(sites.notes.stream().anyMatch(note -> note.contains("are aborted")), sites.notes::toString);
        sites.demote(sites.b);

        transaction.accept(TransactionOutcome.TRANSACTION_OUTCOME_COMMIT);
        sites.awaitCheckpoint(sites.run(sites.a, sites.b));
        assertEquals(List.of("late", "open"), committed(b, "orders"));
    }

    @Test
    void compactionAndTheArchiveWaitForTheCheckpoint() throws Exception {
        start(new TwoSites(
                new VirtualCluster(1, 1),
                new VirtualCluster(1, 1)
                        .withArchive(new FaultyStore())
                        .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "500")
                        .with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "200")));
        a.create(
                "state", 1, Map.of("cleanup.policy", "compact", "segment.ms", "200", "min.cleanable.dirty.ratio", "0"));
        var mirror = followRarely();
        write(a, "old", "state");
        write(a, "kept", "state");
        awaitCopy("state");
        long settled = end(a, "state");
        sites.a.runFor(RARELY);
        for (int update = 0; update < 4; update++) {
            write(a, "late", "state");
            sites.a.runFor(Duration.ofSeconds(1));
        }
        awaitCopy("state");
        var head = b.image().topic("state").orElseThrow().archiveHead(0).orElseThrow();
        assertEquals(settled, head.end().value());

        failOver(mirror);

        assertEquals(List.of("kept"), committed(b, "state"));
    }

    @Test
    void aTransactionWhoseMarkerIsDeletedDoesNotStayOpen() throws Exception {
        start(new TwoSites(), "orders");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        var transaction = begin(a, "orders", "aborted");
        awaitCopy("orders");
        mirror.close();
        transaction.accept(TransactionOutcome.TRANSACTION_OUTCOME_ABORT);
        a.admin().deleteRecords(SomeRequests.deletionRequest("orders", 2));
        a.append("orders", 0, "next");

        sites.awaitCheckpoint(sites.run(sites.a, sites.b));

        assertEquals(List.of("next"), committed(b, "orders"));
    }

    @Test
    void aProducerIdOfTheOtherSiteHindersNoSwitch() throws Exception {
        start(new TwoSites(), "orders");
        sites.awaitCheckpoint(sites.follow());
        var back = sites.run(sites.b, sites.a);
        for (var value : List.of("a1", "a2")) {
            begin(a, "orders", value).accept(TransactionOutcome.TRANSACTION_OUTCOME_COMMIT);
        }
        sites.demote(sites.a);
        sites.promote(sites.b, false);
        begin(b, "orders", "b1").accept(TransactionOutcome.TRANSACTION_OUTCOME_COMMIT);
        sites.awaitCheckpoint(back);
        sites.demote(sites.b);
        sites.promote(sites.a, false);
        begin(a, "orders", "a3").accept(TransactionOutcome.TRANSACTION_OUTCOME_COMMIT);

        assertEquals(List.of("a1", "a2", "b1", "a3"), committed(a, "orders"));
    }

    private Mirror followRarely() throws Exception {
        sites.demote(sites.b);
        var mirror = sites.run(sites.a, sites.b, MirrorOptions.every(RARELY));
        await(() -> mirror.progress().recoveryMillis().isPresent());
        return mirror;
    }

    private void awaitCopy(String topic) {
        await(() -> end(b, topic) == end(a, topic));
    }

    private void failOver(Mirror mirror) throws Exception {
        mirror.close();
        sites.promote(sites.b, true);
    }

    /// Leaves a transaction open, and returns its end.
    private static Consumer<TransactionOutcome> begin(VirtualNode node, String topic, String value) {
        var producer = node.transactions().initTransactions(SomeRequests.initRequest("writer"));
        var result = node.producer()
                .append(SomeRequests.transactionalAppend(
                        topic, SomeRequests.listOf(record(value)), "writer", producer));
        assertTrue(result.getResults(0).hasAppended(), result::toString);
        var end = SomeRequests.commitTransaction("writer", producer.getProducerId(), producer.getProducerEpoch());
        return outcome -> node.transactions()
                .endTransaction(end.toBuilder()
                        .setOutcome(outcome)
                        .setMaxWait(ProtoTimes.duration(5_000))
                        .build());
    }

    private static Record.Builder record(String value) {
        return Record.newBuilder().setKey(ByteString.copyFromUtf8("key")).setValue(ByteString.copyFromUtf8(value));
    }

    private static void write(VirtualNode node, String value, String... topics) {
        node.transactions().write(request(value, topics).build());
    }

    private static WriteRequest.Builder request(String value, String... topics) {
        var request = WriteRequest.newBuilder().setRequestId(Uuids.bytes(UUID.randomUUID()));
        for (var topic : topics) {
            request.addRecords(TopicRecords.newBuilder().setTopic(topic).addRecords(record(value)));
        }
        return request;
    }

    private static void process(VirtualNode node, long offset) {
        var offsets = GroupOffsets.newBuilder()
                .setGroupId("readers")
                .addOffsets(OffsetCommit.newBuilder().setTopic("input").setNextOffset(offset + 1));
        node.transactions()
                .write(request("r" + offset, "results").setOffsets(offsets).build());
    }

    private static long position(VirtualNode node) {
        var request = FetchOffsetsRequest.newBuilder().setGroupId("readers");
        return node.groups().fetchOffsets(request.build()).getOffsets(0).getNextOffset();
    }

    /// Finishes one job with its result, and returns whether there was one.
    private static boolean work(VirtualNode node) {
        var take = TakeRequest.newBuilder().setQueue("workers").setMaxJobs(1).setMaxWait(ProtoTimes.duration(2_000));
        var jobs = QueueServiceGrpc.newBlockingStub(node.channel).take(take.build());
        for (Job job : jobs.getJobsList()) {
            var receipts = JobReceipts.newBuilder().setQueue("workers").addDone(job.getReceipt());
            node.transactions()
                    .write(request(job.getRecord().getValue().toStringUtf8(), "results")
                            .setReceipts(receipts)
                            .build());
        }
        return jobs.getJobsCount() > 0;
    }

    private static long end(VirtualNode node, String topic) {
        var request = ListOffsetsRequest.newBuilder()
                .setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED)
                .addPartitions(Positions.query(topic, node.describe(topic).getTopicId(), 0, Positions.LATEST));
        return node.consumer().listOffsets(request.build()).getOffsets(0).getOffset();
    }

    private static List<String> committed(VirtualNode node, String topic) {
        var values = new ArrayList<String>();
        for (long offset = node.fetchAvailable(topic, 0, end(node, topic)).getLogStartOffset(); ; ) {
            var request = SomeRequests.fetchOf(topic, 0, offset).setIsolation(Isolation.ISOLATION_READ_COMMITTED);
            var page = node.fetchAvailable(request.build()).getPartitions(0);
            values.addAll(NodeCalls.values(page));
            if (page.getNextOffset() <= offset) {
                return values;
            }
            offset = page.getNextOffset();
        }
    }
}
