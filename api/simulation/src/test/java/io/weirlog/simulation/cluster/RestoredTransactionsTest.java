package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.commitTransaction;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.Isolation;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.RestoreReport;
import io.weirlog.client.StartAt;
import io.weirlog.client.Transaction;
import io.weirlog.client.TrashRestore;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.image.TrashedMarkers;
import io.weirlog.server.Uuids;
import io.weirlog.server.fixture.HistoryProposal;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.InitTransactionsResponse;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.Record;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.TransactionRef;
import io.weirlog.v1.WriteRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A transaction comes back from the trash whole or not at all, although its topic was deleted before its marker came.
@Tag("slow")
@VirtualTime
class RestoredTransactionsTest extends TrashCalls {
    @BeforeEach
    void start() {
        start(new VirtualCluster(3, 3));
    }

    @Test
    void writesUnderLoadAreNeverTorn() {
        create("debits", 1);
        create("credits", 2);
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        var numbers = new AtomicInteger();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int round = 0; round < 20; round++) {
                int wanted = acknowledged.size() + 1;
                var deleted = new CompletableFuture<Void>();
                var writers = IntStream.range(0, 3)
                        .mapToObj(writer -> CompletableFuture.runAsync(
                                () -> {
                                    while (!deleted.isDone()) {
                                        var value = Integer.toString(numbers.incrementAndGet());
                                        if (transfer(writer, value)) {
                                            acknowledged.add(value);
                                        }
                                    }
                                },
                                threads))
                        .toList();
                try {
                    await(() -> acknowledged.size() >= wanted);
                    client.admin().deleteTopic("credits");
                } finally {
                    deleted.complete(null);
                }
                restore("credits");
                writers.forEach(CompletableFuture::join);
            }
        }
        await(() -> client.transactions().listUnfinished().transactions().isEmpty());

        var debits = new TreeSet<>(values("debits"));
        var credits = values("credits");
        assertEquals(
                List.of(), debits.stream().filter(one -> !credits.contains(one)).toList(), "without a credit");
        assertEquals(debits.size(), credits.size(), "credits");
        assertTrue(debits.containsAll(acknowledged));
        assertEquals(List.of(), entries("credits"));
    }

    private boolean transfer(int writer, String value) {
        var records =
                TopicRecords.newBuilder().addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8(value)));
        var request = WriteRequest.newBuilder()
                .setRequestId(ByteString.copyFromUtf8("%16s".formatted(value)))
                .addRecords(records.setTopic("debits").setPartition(0))
                .addRecords(records.setTopic("credits").setPartition(writer % 2));
        try {
            cluster.node(1 + writer % 3).transactions().write(request.build());
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    @Test
    void eachOfAProducersTransactionsKeepsItsOutcomeBesideANewTopicOfTheName() throws Exception {
        create("reused", 1);
        try (var producer = client.transactions("reuser")) {
            producer.run(transaction -> transaction.send("reused", "before"));
            assertThrows(
                    IOException.class,
                    () -> producer.run(transaction -> {
                        send(transaction, "reused", "aborted", 3);
                        throw new IOException("abort");
                    }));
            producer.run(transaction -> {
                send(transaction, "reused", "during", 5);
                client.admin().deleteTopic("reused");
                create("reused", 1);
            });
            producer.run(transaction -> transaction.send("reused", "after"));
        }

        restore("reused");

        assertEquals(List.of("before", "during"), values("reused.restored"));
        assertEquals(List.of(), entries("reused"));
    }

    @Test
    void aRestoreWaitsForRecordsAndOffsetsOfAnOpenTransaction() {
        create("input", 1);
        create("output", 1);
        node.append("input", 0, "a", "b");
        var input = new PartitionRef("input", 0);
        client.groups().commit("copier", Map.of(input, GroupPosition.of(1)));
        var transaction = begin("copier", "output", "b");
        var offsets = CommitOffsetsRequest.newBuilder()
                .setGroupId("copier")
                .setTransaction(transaction)
                .addOffsets(OffsetCommit.newBuilder().setTopic("input").setNextOffset(2));
        assertFalse(node.groups().commitOffsets(offsets.build()).getResults(0).hasProblem());
        client.admin().deleteTopic("output");
        client.admin().deleteTopic("input");
        var plan = client.trash().plan(TrashRestore.of("output"), TIMEOUT);

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var restores = Stream.of("output", "input")
                    .map(topic -> CompletableFuture.runAsync(() -> restore(topic), threads))
                    .toList();
            await(() -> entries("input").stream()
                    .noneMatch(one -> one.getRestoringAs().isEmpty()));
            commit(transaction);
            restores.forEach(CompletableFuture::join);
        }

        assertEquals(Map.of(input, GroupPosition.of(2)), client.groups().committed("copier"));
        assertEquals(List.of("b"), values("output"));
        assertTrue(plan.notes().toString().contains("the restore waits"), plan::toString);
    }

    /// An entry of a topic that was deleted at feature level 5 is in the same state.
    @Test
    void anEntryThatRecordsNoMarkersIsIncompleteAndNamesWhatItOmits() {
        create("unrecorded", 1);
        node.append("unrecorded", 0, "plain");
        var transaction = begin("unrecorded", "unrecorded", "omitted");
        client.admin().deleteTopic("unrecorded");
        var entry = entries("unrecorded").getFirst();
        assertTrue(entry.getComplete());
        var tooMany = IntStream.rangeClosed(0, MetadataLimits.TRASH_TOPIC_MARKERS_MAX)
                .mapToObj(number -> new TrashedMarkers.Marker(1, 0, 0, number, false))
                .toList();
        propose(new TrashRequest.KeepMarkers(TopicId.parse(entry.getId()), tooMany));
        commit(transaction);
        assertFalse(entries("unrecorded").getFirst().getComplete());

        var report = restore("unrecorded");

        assertEquals(List.of("plain"), values("unrecorded"));
        var named = "producer " + transaction.getProducerId() + " in partition 0 from offset 1 to 1";
        assertTrue(report.notes().toString().contains(named), report::toString);
        var missing = report.topics().getFirst().getPartitions(0).getMissing(0);
        assertEquals(List.of(1L, 2L), List.of(missing.getStartOffset(), missing.getEndOffset()));
        assertEquals(entry.getId(), entries("unrecorded").getFirst().getId());
    }

    private void propose(TrashRequest request) {
        var command = new MetadataCommand.AlterTrash(Uuids.newRequestId(), request);
        var active = cluster.node(client.admin()
                .describeCluster()
                .activeController()
                .orElseThrow()
                .value());
        HistoryProposal.send(active.internalChannel(), active.peerCaller(), command);
    }

    @Test
    void theNextCoordinatorRecordsTheCommit() {
        create("failover", 1);
        var id = IntStream.range(0, 100)
                .mapToObj(number -> "failover-" + number)
                .filter(one -> init(one).getCoordinator().getBrokerId() != 1)
                .findFirst()
                .orElseThrow();
        int coordinator = client.transactions()
                .describe(id)
                .summary()
                .coordinator()
                .broker()
                .value();
        try (var producer = client.transactions(id)) {
            producer.run(transaction -> {
                send(transaction, "failover", "kept", 1);
                client.admin().deleteTopic("failover");
                cluster.stop(coordinator);
            });
        }
        cluster.start(coordinator);

        restore("failover");

        assertEquals(List.of("kept"), values("failover"));
    }

    private InitTransactionsResponse init(String id) {
        return node.transactions().initTransactions(initRequest(id));
    }

    private TransactionRef begin(String id, String topic, String value) {
        var producer = init(id);
        var append = transactionalAppend(topic, NodeCalls.records(value), id, producer);
        assertTrue(node.producer().append(append).getResults(0).hasAppended());
        return TransactionRef.newBuilder()
                .setTransactionalId(id)
                .setProducerId(producer.getProducerId())
                .setProducerEpoch(producer.getProducerEpoch())
                .build();
    }

    private void commit(TransactionRef transaction) {
        node.transactions()
                .endTransaction(commitTransaction(
                        transaction.getTransactionalId(), transaction.getProducerId(), transaction.getProducerEpoch()));
    }

    private void create(String topic, int partitions) {
        client.admin().createTopic(new NewTopic(topic, partitions, 3, Map.of()));
    }

    /// Returns once the producer has the acknowledgement, which it needs to commit after the topic's deletion.
    private void send(Transaction transaction, String topic, String value, long end) {
        transaction.send(topic, value);
        await(() -> node.fetch(topic, 0, 0).getHighWatermark() == end);
    }

    private RestoreReport restore(String topic) {
        var report = client.trash().restore(TrashRestore.of(topic), TIMEOUT, _ -> {});
        assertEquals(List.of(), report.problems());
        return report;
    }

    private List<String> values(String topic) {
        var values = new ArrayList<String>();
        try (var consumer = client.consumer(ConsumerOptions.builder()
                .topic(topic)
                .start(StartAt.earliest())
                .isolation(Isolation.READ_COMMITTED)
                .build())) {
            await("the end of " + topic, () -> {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(one -> values.add(one.valueText().orElseThrow()));
                return consumer.caughtUp();
            });
        }
        return values;
    }
}
