package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.creditOf;
import static io.weirlog.server.fixture.SomeRequests.memberOf;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.group.OffsetCommits;
import io.weirlog.v1.Commit;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.CommitPosition;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Replicas;
import io.weirlog.v1.Seek;
import io.weirlog.v1.StartPosition;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Offsets that no log has yet, committed through every broker: one of them coordinates the group, and each of them
/// leads one partition and has nothing of the others.
@Timeout(120)
@Tag("slow")
class CommitBeyondEndTest {
    private static final int BROKERS = 3;
    private static final long END = 2;
    private static final int ATTEMPTS_MAX = 5;

    @RegisterExtension
    static final Shared<TestCluster> SHARED = Shared.cluster();

    private TestCluster cluster;
    private String parcels;
    private long commitSentNanos;

    @FunctionalInterface
    private interface Scenario {
        void run(int broker, String group) throws InterruptedException;
    }

    /// A commit took so long that its broker may have stopped waiting for the leader, and so let it proceed.
    private static final class LateLeader extends AssertionError {
        private static final long serialVersionUID = 1;

        LateLeader(int partition) {
            super("a commit beyond the end of partition " + partition + " was accepted after a long wait");
        }
    }

    @BeforeEach
    void start(TestInfo test) {
        cluster = SHARED.get();
        parcels = SHARED.name(test.getTestMethod().orElseThrow().getName());
        fillTopic();
    }

    /// A test that stops a node calls this first.
    private void useOwnCluster(Path folder) {
        cluster = new TestCluster(folder, BROKERS, BROKERS)
                .with(ControllerKeys.AUTO_LEADER_REBALANCE_ENABLE, "false")
                .startAll();
        fillTopic();
    }

    private void fillTopic() {
        var topic = CreateTopicRequest.newBuilder().setName(parcels);
        for (var id = 1; id <= BROKERS; id++) {
            topic.addReplicas(Replicas.newBuilder().addBrokerIds(id));
        }
        cluster.node(1).admin().createTopic(topic.build());
        for (var partition = 0; partition < BROKERS; partition++) {
            cluster.node(1).append(parcels, partition, "a", "b");
        }
    }

    @AfterEach
    void stop() {
        if (!cluster.equals(SHARED.get())) {
            cluster.close();
        }
    }

    private OffsetCommit offset(int partition, long next) {
        return OffsetCommit.newBuilder()
                .setTopic(parcels)
                .setPartition(partition)
                .setNextOffset(next)
                .build();
    }

    private CommitOffsetsResponse commit(int broker, String group, OffsetCommit... offsets) {
        var request = CommitOffsetsRequest.newBuilder().setGroupId(group);
        for (var offset : offsets) {
            request.addOffsets(offset);
        }
        commitSentNanos = System.nanoTime();
        return cluster.node(broker)
                .groups()
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .commitOffsets(request.build());
    }

    private Map<Integer, Long> committed(String group) {
        return new TreeMap<>(cluster
                .node(1)
                .groups()
                .fetchOffsets(FetchOffsetsRequest.newBuilder().setGroupId(group).build())
                .getOffsetsList()
                .stream()
                .collect(Collectors.toMap(CommittedOffset::getPartition, CommittedOffset::getNextOffset)));
    }

    /// Runs the scenario with a new group at each broker, and again if a leader was late.
    private static void atEachBroker(String name, Scenario scenario) throws InterruptedException {
        for (var broker = 1; broker <= BROKERS; broker++) {
            for (var attempt = 1; ; attempt++) {
                try {
                    scenario.run(broker, SHARED.name(name + "-" + broker + "-" + attempt));
                    break;
                } catch (LateLeader e) {
                    if (attempt == ATTEMPTS_MAX) {
                        throw e;
                    }
                }
            }
        }
    }

    private void assertBeyond(Problem problem, int partition, long offset, long end) {
        var tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - commitSentNanos);
        if (problem.getCode() == Status.Code.OK.value() && tookMillis >= OffsetCommits.ASK_MILLIS_MAX) {
            throw new LateLeader(partition);
        }
        assertEquals(Status.Code.OUT_OF_RANGE.value(), problem.getCode(), problem::toString);
        assertEquals(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, problem.getReason());
        for (var part : new String[] {
            "offset " + offset + " ", "partition " + partition + " of topic '" + parcels + "'", "its log, " + end + ":"
        }) {
            assertTrue(problem.getMessage().contains(part), problem::getMessage);
        }
    }

    @Test
    void theServiceRefusesThemWhomeverItsClientsAsk(@TempDir Path folder) throws Exception {
        useOwnCluster(folder);
        atEachBroker("readers", (broker, group) -> {
            for (var partition = 0; partition < BROKERS; partition++) {
                var others = (partition + 1) % BROKERS;
                var response = commit(broker, group, offset(partition, END + 1), offset(others, END));
                assertBeyond(response.getResults(0).getProblem(), partition, END + 1, END);
                assertFalse(response.getResults(1).hasProblem(), response::toString);
            }
            assertEquals(Map.of(0, END, 1, END, 2, END), committed(group));
        });
        // As soon as there is another record, it may be committed.
        cluster.node(1).append(parcels, 2, "c");
        atEachBroker("later", (broker, group) -> {
            assertFalse(commit(broker, group, offset(2, END + 1)).getResults(0).hasProblem());
            assertBeyond(commit(broker, group, offset(2, END + 2)).getResults(0).getProblem(), 2, END + 2, END + 1);
        });
        // A partition without a leader keeps nobody from committing.
        cluster.stop(3);
        assertFalse(commit(1, "late", offset(2, END + 9)).getResults(0).hasProblem());
        assertEquals(Map.of(2, END + 9), committed("late"));
    }

    @Test
    void streamsAreToldOfThem() throws Exception {
        atEachBroker("shippers", (broker, group) -> {
            var responses = new StreamProbe<ConsumeResponse>();
            var requests =
                    ConsumerServiceGrpc.newStub(cluster.node(broker).channel).consume(responses);
            requests.onNext(openConsume(memberOf(group, parcels).setCredit(creditOf(1_000, 1 << 20))));
            var assignments = readAll(responses);
            var all = Commit.newBuilder().setCommitId(1);
            assignments.forEach((_, assignment) -> all.addPositions(position(assignment, END)));
            requests.onNext(ConsumeRequest.newBuilder().setCommit(all).build());
            var committed = responses.next(ConsumeResponse::hasCommitted).getCommitted();
            assertFalse(committed.hasProblem(), committed::toString);
            for (var partition = 0; partition < BROKERS; partition++) {
                int here = Objects.requireNonNull(assignments.get(partition));
                int other = Objects.requireNonNull(assignments.get((partition + 1) % BROKERS));
                var commit = Commit.newBuilder()
                        .setCommitId(2 + partition)
                        .addPositions(position(here, END + 1 + partition))
                        .addPositions(position(other, END - 1));
                commitSentNanos = System.nanoTime();
                requests.onNext(ConsumeRequest.newBuilder().setCommit(commit).build());
                committed = responses.next(ConsumeResponse::hasCommitted).getCommitted();
                assertEquals(2 + partition, committed.getCommitId());
                assertBeyond(committed.getProblem(), partition, END + 1 + partition, END);
                assertEquals(1, committed.getProblemsCount(), committed::toString);
                assertEquals(here, committed.getProblems(0).getAssignment());
            }
            assertEquals(Map.of(0, END - 1, 1, END - 1, 2, END - 1), committed(group));
            requests.onCompleted();
            responses.completion();
        });
    }

    /// Where a client moves says nothing of how long the log is.
    @Test
    void aSeekBeyondTheEndLetsNobodyCommitThere() throws Exception {
        atEachBroker("seekers", (broker, group) -> {
            var responses = new StreamProbe<ConsumeResponse>();
            var requests =
                    ConsumerServiceGrpc.newStub(cluster.node(broker).channel).consume(responses);
            requests.onNext(openConsume(memberOf(group, parcels).setCredit(creditOf(1_000, 1 << 20))));
            var assignments = readAll(responses);
            for (int partition = 0; partition < BROKERS; partition++) {
                int assignment = Objects.requireNonNull(assignments.get(partition));
                requests.onNext(ConsumeRequest.newBuilder()
                        .setSeek(Seek.newBuilder()
                                .setAssignment(assignment)
                                .setPosition(StartPosition.newBuilder().setOffset(END + 100)))
                        .build());
                commitSentNanos = System.nanoTime();
                // The last word: what became of it is told all the same.
                requests.onNext(ConsumeRequest.newBuilder()
                        .setCommit(Commit.newBuilder()
                                .setCommitId(1 + partition)
                                .addPositions(position(assignment, END + 50)))
                        .build());
                if (partition == BROKERS - 1) {
                    requests.onCompleted();
                }
                var committed = responses.next(ConsumeResponse::hasCommitted).getCommitted();
                assertBeyond(committed.getProblem(), partition, END + 50, END);
                assertBeyond(
                        commit(broker, SHARED.name("others"), offset(partition, END + 50))
                                .getResults(0)
                                .getProblem(),
                        partition,
                        END + 50,
                        END);
            }
            responses.completion();
        });
    }

    private static CommitPosition position(int assignment, long next) {
        return CommitPosition.newBuilder()
                .setAssignment(assignment)
                .setNextOffset(next)
                .build();
    }

    /// @return the assignments of all partitions, when all that they have was read
    private static Map<Integer, Integer> readAll(StreamProbe<ConsumeResponse> responses) throws InterruptedException {
        Map<Integer, Integer> assignments = new HashMap<>();
        Map<Integer, Long> next = new HashMap<>();
        while (next.size() < BROKERS || next.values().stream().anyMatch(offset -> offset < END)) {
            var response = responses.next();
            response.getAssigned()
                    .getPartitionsList()
                    .forEach(one -> assignments.put(one.getPartition(), one.getAssignment()));
            if (response.hasBatch()) {
                next.put(
                        response.getBatch().getAssignment(), response.getBatch().getNextOffset());
            }
        }
        return assignments;
    }
}
