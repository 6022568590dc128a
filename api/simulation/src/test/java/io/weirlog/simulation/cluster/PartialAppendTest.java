package io.weirlog.simulation.cluster;

import static io.weirlog.server.fixture.Refusals.problemOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Replicas;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An append whose records go to two partitions. Broker 1 gets the calls and forwards them, and broker 3 is stopped.
@Tag("slow")
@VirtualTime
class PartialAppendTest {
    private static final List<String> KEYS =
            IntStream.range(0, 20).mapToObj(i -> "key" + i).toList();

    private VirtualCluster cluster;

    @BeforeEach
    void start() {
        cluster = new VirtualCluster(3, 1).startAll();
        create("whole", 1, 2);
        create("half", 2, 3);
        create("none", 3, 3);
        cluster.stop(3);
    }

    private void create(String topic, int... leaders) {
        var request = CreateTopicRequest.newBuilder().setName(topic);
        IntStream.of(leaders)
                .forEach(id -> request.addReplicas(Replicas.newBuilder().addBrokerIds(id)));
        cluster.node(1).admin().createTopic(request.build());
    }

    /// Returns for each partition whether it has appended its records.
    private List<Boolean> append(String topic, boolean failIfAnyFails) {
        var request = AppendRequest.newBuilder().setTopic(topic).setFailIfAnyFails(failIfAnyFails);
        KEYS.forEach(key -> request.getRecordsBuilder().addRecordsBuilder().setKey(ByteString.copyFromUtf8(key)));
        return cluster.node(1).producer().append(request.build()).getResultsList().stream()
                .map(AppendResult::hasAppended)
                .toList();
    }

    private static void assertNoLeader(String outcome, Problem problem) {
        assertEquals(ErrorReason.ERROR_REASON_NO_LEADER, problem.getReason(), problem::toString);
        assertEquals(outcome, problem.getMetadataOrThrow(Problems.OUTCOME_KEY));
        assertTrue(problem.hasRetryDelay(), problem::toString);
    }

    @Test
    void withoutTheFieldTheCallSucceedsAsInTheReleases() {
        assertEquals(List.of(true, false), append("half", false));
        assertEquals(List.of(false, false), append("none", false));
    }

    @Test
    void theFieldChangesNoSuccess() {
        assertEquals(List.of(true, true), append("whole", true));
    }

    @Test
    void oneFailedPartitionFailsTheCallWithAnUnknownOutcome() {
        var problem = problemOf(() -> append("half", true));
        assertNoLeader("UNKNOWN", problem);
        assertTrue(problem.getMessage().contains("1 of 2 partitions failed"), problem::toString);
        assertFalse(cluster.node(2).values("half", 0).isEmpty());
    }

    @Test
    void aCallThatHasAppendedNothingSaysSo() {
        assertNoLeader("NOT_APPENDED", problemOf(() -> append("none", true)));
    }
}
