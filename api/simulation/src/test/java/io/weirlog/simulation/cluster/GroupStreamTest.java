package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Duration;
import io.grpc.stub.StreamObserver;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.Assignor;
import io.weirlog.v1.Commit;
import io.weirlog.v1.CommitPosition;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.Credit;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.GroupMember;
import io.weirlog.v1.GroupSubscription;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.Revoked;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whole consumers in one stream each, as a client in any language would write them: through any broker, with
/// partitions that come and go.
@VirtualTime
class GroupStreamTest {
    private static final int PARTITIONS = 6;
    private static final String TOPIC = "letters";
    private static final String GROUP = "readers";

    /// What all consumers of a test have seen, by partition: how often each value came.
    private final Map<String, Integer> seen = new HashMap<>();

    /// A consumer that commits each batch and lets go of what it is told to. When its broker stops it goes, unless
    /// it is deaf; if it is told to hold back it commits only then.
    private final class Consumer implements StreamObserver<ConsumeResponse> {
        final Map<Integer, Integer> partitions = new TreeMap<>();
        final List<String> problems = new ArrayList<>();
        private final Map<Integer, Long> next = new HashMap<>();
        private final StreamObserver<ConsumeRequest> requests;
        private long commits;
        private long committed;
        private boolean ended;
        private String memberId = "";
        private Duration grace = Duration.getDefaultInstance();

        Consumer(VirtualNode node) {
            this(node, "");
        }

        Consumer(VirtualNode node, Assignor assignor) {
            this(node, subscription().setAssignor(assignor));
        }

        /// @param member whom it goes on as; empty: a new one
        Consumer(VirtualNode node, String member) {
            this(node, subscription().setMemberId(member));
        }

        private Consumer(VirtualNode node, GroupSubscription.Builder subscription) {
            requests =
                    ConsumerServiceGrpc.newStub(node.channelFrom("127.0.0.7")).consume(this);
            send(openConsume(ConsumeInitial.newBuilder()
                    .setGroup(subscription)
                    .setCredit(Credit.newBuilder().setRecords(100_000).setBytes(100 << 20))));
        }

        private void send(ConsumeRequest request) {
            requests.onNext(request);
        }

        @Override
        public void onNext(ConsumeResponse response) {
            switch (response.getResponseCase()) {
                case ASSIGNED ->
                    response.getAssigned()
                            .getPartitionsList()
                            .forEach(one -> partitions.put(one.getAssignment(), one.getPartition()));
                case BATCH -> {
                    var batch = response.getBatch();
                    batch.getRecords()
                            .getRecordsList()
                            .forEach(record -> seen.merge(record.getValue().toStringUtf8(), 1, Integer::sum));
                    next.put(batch.getAssignment(), batch.getNextOffset());
                    commit();
                }
                case COMMITTED -> {
                    committed++;
                    if (response.getCommitted().hasProblem()) {
                        problems.add(response.getCommitted().getProblem().getMessage());
                    }
                }
                case DRAINING -> grace = response.getDraining().getGrace();
                case REVOKING -> {
                    response.getRevoking().getAssignmentsList().forEach(partitions::remove);
                    send(ConsumeRequest.newBuilder()
                            .setRevoked(Revoked.newBuilder()
                                    .addAllAssignments(response.getRevoking().getAssignmentsList()))
                            .build());
                }
                case PROBLEM -> problems.add(response.getProblem().getProblem().getMessage());
                case INITIAL -> memberId = response.getInitial().getMemberId();
                case END_OF_PARTITION, LAG, HEARTBEAT, PREFERRED, THROTTLED, RESPONSE_NOT_SET -> {}
            }
        }

        private void commit() {
            var commit = Commit.newBuilder().setCommitId(++commits);
            next.forEach((assignment, offset) -> commit.addPositions(
                    CommitPosition.newBuilder().setAssignment(assignment).setNextOffset(offset)));
            next.clear();
            send(ConsumeRequest.newBuilder().setCommit(commit).build());
        }

        Set<Integer> owned() {
            return new TreeSet<>(partitions.values());
        }

        boolean allCommitted() {
            return committed == commits;
        }

        @Override
        public void onError(Throwable failure) {
            ended = true;
            partitions.clear();
        }

        @Override
        public void onCompleted() {
            ended = true;
            partitions.clear();
        }

        void leave() {
            requests.onCompleted();
        }
    }

    private static GroupSubscription.Builder subscription() {
        return GroupSubscription.newBuilder().setGroupId(GROUP).addTopics(TOPIC);
    }

    private static boolean share(List<Consumer> consumers) {
        var all = new TreeSet<Integer>();
        var each = PARTITIONS / consumers.size();
        for (var consumer : consumers) {
            var owned = consumer.owned();
            if (owned.size() != each) {
                return false;
            }
            all.addAll(owned);
        }
        return all.size() == PARTITIONS;
    }

    private static void write(VirtualNode node, String prefix) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            node.append(TOPIC, partition, prefix + partition + "a", prefix + partition + "b");
        }
    }

    private boolean haveSeen(String... prefixes) {
        for (var prefix : prefixes) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                if (!seen.containsKey(prefix + partition + "a") || !seen.containsKey(prefix + partition + "b")) {
                    return false;
                }
            }
        }
        return true;
    }

    @Test
    void consumersOfAllBrokersShareTheWork() {
        var cluster = VirtualCluster.ofThree(TOPIC, PARTITIONS);
        write(cluster.node(1), "first-");
        var consumers = new ArrayList<Consumer>();
        consumers.add(new Consumer(cluster.node(1)));
        await(() -> share(consumers) && haveSeen("first-"));
        consumers.add(new Consumer(cluster.node(2)));
        consumers.add(new Consumer(cluster.node(3)));
        await(() -> share(consumers));
        write(cluster.node(2), "second-");
        await(() -> haveSeen("second-"));
        await(() -> consumers.stream().allMatch(Consumer::allCommitted));
        consumers.removeFirst().leave();
        await(() -> share(consumers));
        write(cluster.node(3), "third-");
        await(() -> haveSeen("third-"));
        await(() -> consumers.stream().allMatch(Consumer::allCommitted));
        // Every change of owners was acknowledged, and each batch was committed: nothing came twice.
        seen.forEach((value, times) -> assertEquals(1, times, value));
        consumers.forEach(consumer -> assertEquals(List.of(), consumer.problems));
    }

    /// Two of the three brokers are not the group's coordinator.
    @Test
    void theGroupDividesAsMostOfItsConsumersAsk() {
        var cluster = VirtualCluster.ofThree(TOPIC, PARTITIONS);
        var consumers = new ArrayList<Consumer>();
        consumers.add(new Consumer(cluster.node(1), Assignor.ASSIGNOR_UNIFORM));
        consumers.add(new Consumer(cluster.node(2), Assignor.ASSIGNOR_RANGE));
        consumers.add(new Consumer(cluster.node(3), Assignor.ASSIGNOR_RANGE));
        await(() -> consumers.stream()
                .map(Consumer::owned)
                .collect(Collectors.toSet())
                .equals(Set.of(Set.of(0, 1), Set.of(2, 3), Set.of(4, 5))));
        var group = GroupsServiceGrpc.newBlockingStub(cluster.node(1).channel)
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId(GROUP).build());
        assertEquals(Assignor.ASSIGNOR_RANGE, group.getAssignor());
        assertEquals(
                List.of("127.0.0.7", "127.0.0.7", "127.0.0.7"),
                group.getMembersList().stream().map(GroupMember::getHost).toList());
    }

    @Test
    @Tag("slow")
    void othersTakeOverWhenABrokerStopsWithItsConsumers() {
        var cluster = VirtualCluster.ofThree(TOPIC, PARTITIONS);
        var consumers = new ArrayList<Consumer>();
        for (int id = 1; id <= 3; id++) {
            consumers.add(new Consumer(cluster.node(id)));
        }
        await(() -> share(consumers));
        write(cluster.node(1), "first-");
        await(() -> haveSeen("first-"));
        cluster.stopBeforeItsClients(3);
        var lost = consumers.removeLast();
        await(() -> lost.ended);
        assertEquals(3, lost.grace.getSeconds(), "it was told, and did not go by itself");
        await(() -> share(consumers));
        write(cluster.node(1), "second-");
        await(() -> haveSeen("second-"));
        assertFalse(consumers.stream().anyMatch(consumer -> consumer.ended));
    }

    /// As a client does whose connection broke while its broker lives on.
    @Test
    @Tag("slow")
    void aStreamGoesOnAsTheMemberOfOneThatIsStillThere() {
        var cluster = VirtualCluster.ofThree(TOPIC, PARTITIONS);
        var consumers = new ArrayList<Consumer>();
        consumers.add(new Consumer(cluster.node(1)));
        consumers.add(new Consumer(cluster.node(2)));
        await(() -> share(consumers));
        write(cluster.node(1), "first-");
        await(() -> haveSeen("first-") && consumers.stream().allMatch(Consumer::allCommitted));
        var former = consumers.getFirst();
        var owned = former.owned();
        var heir = new Consumer(cluster.node(3), former.memberId);
        await(() -> heir.owned().equals(owned) && former.ended);
        assertEquals(former.memberId, heir.memberId);
        consumers.set(0, heir);
        assertTrue(share(consumers));
        write(cluster.node(2), "second-");
        await(() -> haveSeen("second-"));
        seen.forEach((value, times) -> assertEquals(1, times, value));
    }
}
