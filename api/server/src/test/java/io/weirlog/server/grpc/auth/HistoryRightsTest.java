package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static io.weirlog.server.fixture.SomeRequests.commitRequest;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_DESCRIBE;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Channel;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeHistoryRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.ListGroupLagsRequest;
import io.weirlog.v1.MeasuredGroup;
import io.weirlog.v1.ProducerServiceGrpc;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class HistoryRightsTest {
    @Test
    void hiddenTopicsAndGroupsCountInNoSum(@TempDir Path folder) throws Exception {
        var setup = Callers.setup(folder, "on").with(TopicKeys.METRICS_GROUP_LAG_INTERVAL, "1s");
        try (var node = new Callers(setup.start())) {
            var admin = node.admin();
            fill(admin);
            node.allow(
                    Callers.rule("ann", ACL_OPERATION_DESCRIBE, ACL_RESOURCE_TYPE_TOPIC, "open"),
                    Callers.rule("ann", ACL_OPERATION_DESCRIBE, ACL_RESOURCE_TYPE_GROUP, "hers"));
            var ann = node.as("ann");
            await("both groups to be measured", () -> lags(admin, "").equals(Map.of("hers", 2L, "theirs", 2L)));
            assertEquals(Map.of("hers", 0L), lags(ann, ""));
            assertEquals(Map.of(), lags(ann, "hidden"));

            var group = DescribeHistoryRequest.newBuilder().setGroupId("hers").build();
            assertEquals(2, peak(admin, group));
            assertEquals(0, peak(ann, group));

            var traffic = DescribeHistoryRequest.getDefaultInstance();
            await("a first sample", () -> peak(admin, traffic) >= 0);
            await("the traffic to be sampled", () -> peak(admin, traffic) > 0);
            assertEquals(0, peak(ann, traffic));
        }
    }

    private static void fill(Channel admin) {
        for (var topic : List.of("open", "hidden")) {
            AdminServiceGrpc.newBlockingStub(admin).createTopic(topicRequest(topic, 1));
            for (var group : List.of("hers", "theirs")) {
                GroupsServiceGrpc.newBlockingStub(admin).commitOffsets(commitRequest(group, topic));
            }
        }
        ProducerServiceGrpc.newBlockingStub(admin)
                .append(appendOf("hidden", TestNode.records("a", "b")).build());
    }

    private static Map<String, Long> lags(Channel caller, String topic) {
        var request = ListGroupLagsRequest.newBuilder().setTopic(topic).build();
        return ClusterServiceGrpc.newBlockingStub(caller).listGroupLags(request).getGroupsList().stream()
                .collect(Collectors.toMap(MeasuredGroup::getGroupId, MeasuredGroup::getLagRecords));
    }

    /// Returns the highest value of the first column, or NaN without points.
    private static double peak(Channel caller, DescribeHistoryRequest request) {
        return ClusterServiceGrpc.newBlockingStub(caller).describeHistory(request).getPointsList().stream()
                .mapToDouble(point -> point.getValues(0))
                .max()
                .orElse(Double.NaN);
    }
}
