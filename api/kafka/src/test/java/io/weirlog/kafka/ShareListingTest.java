package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.QueueServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ListGroups and consumer groups while some queues have no coordinator.
@Tag("slow")
class ShareListingTest {
    /// With four brokers, some partitions of `__queues` have no replica on the first.
    @Test
    void onlyAListOfShareGroupsNeedsTheirCoordinators(@TempDir Path folder) throws Exception {
        try (var cluster = KafkaSetup.cluster(folder, 4).startAll()) {
            ShareClients.configure(cluster.node(1), "workers", "share.auto.offset.reset=earliest");
            List.of(2, 3, 4).forEach(cluster::stop);
            try (var client = Wire.to(cluster.node(1))) {
                assertEquals(Errors.COORDINATOR_LOAD_IN_PROGRESS, list(client, "share"));
                assertEquals(Errors.NONE, list(client));
            }
            consumerGroupWorksWithoutTheCoordinatorOfItsConfigs(cluster.node(1));
        }
    }

    private static void consumerGroupWorksWithoutTheCoordinatorOfItsConfigs(TestNode node) {
        node.create("orders", 1);
        var group = IntStream.range(0, 1_000)
                .mapToObj(number -> "readers-" + number)
                .filter(name -> isSilent(node, name))
                .findFirst()
                .orElseThrow();
        try (var members = new Members(node, group, Map.of("group.protocol", "consumer"))) {
            members.add("orders", Map.of());
            members.untilShared(1);
        }
    }

    private static boolean isSilent(TestNode node, String queue) {
        var stub = QueueServiceGrpc.newBlockingStub(node.channel).withDeadlineAfter(3, TimeUnit.SECONDS);
        var request = DescribeQueueRequest.newBuilder().setQueue(queue).build();
        return assertThrows(StatusRuntimeException.class, () -> stub.describeQueue(request))
                        .getStatus()
                        .getCode()
                != Status.Code.NOT_FOUND;
    }

    private static Errors list(Wire client, String... types) throws IOException {
        var request = new ListGroupsRequestData().setTypesFilter(List.of(types));
        var answer = (ListGroupsResponse) client.ask(ApiKeys.LIST_GROUPS, 5, request);
        return Errors.forCode(answer.data().errorCode());
    }
}
