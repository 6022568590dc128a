package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.SomeRequests.commitRequest;
import static io.weirlog.server.fixture.SomeRequests.configRequest;
import static io.weirlog.server.fixture.SomeRequests.partitionsRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CommitResult;
import io.weirlog.v1.DeleteOffsetsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.TopicPartitions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The brokers' rules for the config `mirror`, and for the field `if_mirror`.
@Tag("slow")
@VirtualTime
class MirrorGuardTest extends MarkedTopic {
    private static final String MISMATCH = "config mirror";

    @Test
    void onlyAMarkOnATopicOfClientsIsAccepted() {
        start(new VirtualCluster(1, 1));
        node.createTopic(TOPIC, 1, Map.of("cleanup.policy", "compact"));
        assertFalse(configs(TOPIC).containsKey("mirror"));
        for (var wrong : List.of("", "copy/0", "demoted/00", "standby/1")) {
            var problem = problemOf(() -> node.admin().alterTopic(configRequest(TOPIC, "mirror", wrong)));
            assertEquals(ErrorReason.ERROR_REASON_INVALID_CONFIG, problem.getReason(), wrong);
        }
        node.groups().commitOffsets(commitRequest("group", TOPIC, 0));
        assertViolation(
                problemOf(() -> node.admin().alterTopic(configRequest("__offsets", "mirror", COPY))), "__offsets");

        close(COPY);
        node.admin().alterTopic(configRequest(TOPIC, "cleanup.policy", "delete"));
        assertEquals(COPY, configs(TOPIC).get("mirror"));
        assertEquals("true", configs(TOPIC).get("once.compacted"));
    }

    @Test
    void nobodyVoidsDelayedJobsByCopyingOrRemovingAMark() {
        start(new VirtualCluster(1, 1));
        node.createTopic(TOPIC, 1, Map.of());
        putLater(Duration.ofSeconds(5), "kept");
        var copied = problemOf(() -> node.admin().alterTopic(configRequest(TOPIC, "mirror", "promoted/1")));
        assertEquals(ErrorReason.ERROR_REASON_INVALID_CONFIG, copied.getReason());
        await(() -> node.committedValues(TOPIC, 0).equals(List.of("kept")));

        close("promoted/1");
        open();
        var removal = AlterTopicRequest.newBuilder()
                .setName(TOPIC)
                .addDeleteConfigs("mirror")
                .build();
        assertEquals(
                copied.getMessage(),
                problemOf(() -> node.admin().alterTopic(removal)).getMessage());
    }

    /// One of the two nodes forwards each request.
    @Test
    void everyGuardedRequestNeedsTheMark() {
        start(new VirtualCluster(2, 1));
        node.createOn(TOPIC, 2);
        node.write(TOPIC, 0, 0, 9);
        close(COPY);
        for (int id = 1; id <= 2; id++) {
            node = cluster.node(id);
            int partitions = id + 1;
            for (var wrong : List.of("", "promoted/0")) {
                assertViolation(problemOf(() -> alter(wrong)), MISMATCH);
                assertViolation(problemOf(() -> grow(partitions, wrong)), MISMATCH);
                assertViolation(deleteBefore(9, wrong).getProblem(), MISMATCH);
                assertViolation(problemOf(() -> commit(wrong)), MISMATCH);
                assertViolation(problemOf(() -> deleteOffsets(wrong)), MISMATCH);
            }
            alter(COPY);
            grow(partitions, COPY);
            assertEquals(id, deleteBefore(id, COPY).getLogStartOffset());
            assertFalse(commit(COPY).hasProblem());
            deleteOffsets(COPY);
        }
    }

    @Test
    void aBrokerWhoseMetadataLagRefusesNothingForGood() {
        start(new VirtualCluster(2, 1));
        node.createOn(TOPIC, 2);
        node.write(TOPIC, 0, 0, 9);
        cluster.cut(2, 1);
        node.createTopic("unknown", 1, Map.of());
        node = cluster.node(2);
        var newest = ListTopicsRequest.newBuilder().setNewest(true).build();
        assertEquals(
                1,
                node.admin().listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsCount());
        assertEquals(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                problemOf(() -> node.admin().listTopics(newest)).getReason());
        assertEquals(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                deleteBefore(1, COPY).getProblem().getReason());

        cluster.node(1).admin().alterTopic(configRequest(TOPIC, "mirror", COPY));
        cluster.healAll();
        await(() -> {
            var deleted = deleteBefore(1, COPY);
            assertFalse(deleted.getProblem().getReason() == ErrorReason.ERROR_REASON_POLICY_VIOLATION);
            return deleted.getLogStartOffset() == 1;
        });
        assertEquals(2, node.admin().listTopics(newest).getTopicsCount());
    }

    private void alter(String ifMirror) {
        node.admin()
                .alterTopic(configRequest(TOPIC, "segment.ms", "60000").toBuilder()
                        .setIfMirror(ifMirror)
                        .build());
    }

    private void grow(int partitions, String ifMirror) {
        node.admin()
                .createPartitions(partitionsRequest(TOPIC, partitions).toBuilder()
                        .setIfMirror(ifMirror)
                        .build());
    }

    private CommitResult commit(String ifMirror) {
        return node.groups()
                .commitOffsets(commitRequest("group", TOPIC, 5).toBuilder()
                        .putIfMirror(TOPIC, ifMirror)
                        .putIfMirror("untouched", COPY)
                        .build())
                .getResults(0);
    }

    private void deleteOffsets(String ifMirror) {
        node.groups()
                .deleteOffsets(DeleteOffsetsRequest.newBuilder()
                        .setGroupId("group")
                        .addPartitions(
                                TopicPartitions.newBuilder().setTopic(TOPIC).addPartitions(0))
                        .putIfMirror(TOPIC, ifMirror)
                        .build());
    }
}
