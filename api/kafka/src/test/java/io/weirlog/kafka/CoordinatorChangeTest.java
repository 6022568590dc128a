package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.NewTopic;
import io.weirlog.common.BrokerId;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.GroupState;
import io.weirlog.v1.GroupsServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The broker that coordinates a group goes while members read.
@Timeout(180)
class CoordinatorChangeTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;
    private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";
    /// It keeps the metadata, so it stays.
    private static final int CONTROLLER = 1;

    private record Coordinated(String group, int broker) {}

    /// A group whose coordinator may go.
    private static Coordinated group(TestNode node) throws IOException {
        try (var client = Wire.to(node)) {
            for (var number = 0; ; number++) {
                var group = "readers-" + number;
                var found = coordinator(client, group);
                if (found != CONTROLLER) {
                    return new Coordinated(group, found);
                }
            }
        }
    }

    private static int coordinator(Wire client, String group) throws IOException {
        var request = new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group));
        var found = new ArrayList<Integer>();
        await(() -> {
            var answer = (FindCoordinatorResponse) client.ask(ApiKeys.FIND_COORDINATOR, 5, request);
            var one = answer.data().coordinators().getFirst();
            found.add(one.nodeId());
            return one.errorCode() == Errors.NONE.code();
        });
        return found.getLast();
    }

    @Test
    @Tag("slow")
    void aClassicGroupLosesNoOffsetAndDoesNotRebalance(@TempDir Path folder) throws Exception {
        noOffsetIsLost("classic", folder);
    }

    @Test
    @Tag("slow")
    void noOffsetIsLostWhileTheCoordinatorAssigns(@TempDir Path folder) throws Exception {
        noOffsetIsLost("consumer", folder);
    }

    /// Between two heartbeats of the first member, partitions come to it, go again, and the coordinator moves.
    @Test
    @Tag("slow")
    void partitionsThatAMemberNeverTookGoOnAtTheNextCoordinator(@TempDir Path folder) throws Exception {
        try (var cluster = KafkaSetup.cluster(folder, 3).startAll()) {
            var admin = cluster.node(CONTROLLER).client().admin();
            admin.createTopic(new NewTopic(TOPIC, PARTITIONS, 3, Map.of()));
            var coordinated = group(cluster.node(CONTROLLER));
            var configs = Map.<String, Object>of("group.protocol", "consumer", "enable.auto.commit", false);
            try (var members = new Members(cluster.node(CONTROLLER), coordinated.group(), configs);
                    var client = Wire.to(cluster.node(CONTROLLER));
                    var tools = Admins.of(cluster.node(CONTROLLER))) {
                ConsumerProtocolTest.configure(tools, coordinated.group(), Map.of(HEARTBEAT, "8000"));
                // The member that joins first keeps the same partitions both times.
                var one = members.add(TOPIC, Map.of());
                members.untilShared(PARTITIONS);
                var visitor = members.add(TOPIC, Map.of());
                members.untilShared(PARTITIONS);
                members.leave(visitor);
                var next = members.add(TOPIC, Map.of());
                members.until(
                        "the next one has joined",
                        () -> next.consumer.groupMetadata().generationId() > 0);
                admin.drainBroker(new BrokerId(coordinated.broker()));
                await(() -> coordinator(client, coordinated.group()) != coordinated.broker());
                // A commit finds the new coordinator, so no heartbeat fails.
                var own = one.consumer.assignment().iterator().next();
                one.consumer.commitSync(Map.of(own, new OffsetAndMetadata(0)));
                ConsumerProtocolTest.configure(tools, coordinated.group(), Map.of(HEARTBEAT, "200"));
                members.untilShared(PARTITIONS);
            }
        }
    }

    private static void noOffsetIsLost(String protocol, Path folder) throws Exception {
        try (var cluster = KafkaSetup.cluster(folder, 3).startAll()) {
            cluster.node(CONTROLLER).client().admin().createTopic(new NewTopic(TOPIC, PARTITIONS, 3, Map.of()));
            var coordinated = group(cluster.node(CONTROLLER));
            var configs = Map.<String, Object>of("group.protocol", protocol, "auto.commit.interval.ms", 100);
            var written = new ArrayList<>(KafkaClients.write(cluster.node(CONTROLLER), TOPIC, PARTITIONS, 0, 300));
            try (var members = new Members(cluster.node(CONTROLLER), coordinated.group(), configs)) {
                var one = members.add(TOPIC, Map.of());
                var other = members.add(TOPIC, Map.of());
                members.untilShared(PARTITIONS);
                members.until("all is read", () -> Members.read(one, other).size() >= 300);
                var changes = one.changes + other.changes;
                var generation = one.consumer.groupMetadata().generationId();
                cluster.stop(coordinated.broker());
                written.addAll(KafkaClients.write(cluster.node(CONTROLLER), TOPIC, PARTITIONS, 300, 600));
                members.until("it goes on", () -> Members.read(one, other).size() >= 600);
                members.untilShared(PARTITIONS);
                assertEquals(written, Members.read(one, other));
                // After these commits, a coordinator that waited for the members would begin to rebalance.
                one.consumer.commitSync();
                other.consumer.commitSync();
                var group = GroupsServiceGrpc.newBlockingStub(cluster.node(CONTROLLER).channel)
                        .describeGroup(DescribeGroupRequest.newBuilder()
                                .setGroupId(coordinated.group())
                                .build());
                assertEquals(GroupState.GROUP_STATE_STABLE, group.getState(), group::toString);
                assertEquals(generation, one.consumer.groupMetadata().generationId());
                assertEquals(changes, one.changes + other.changes, "partitions were revoked or assigned");
            }
            try (var members = new Members(cluster.node(CONTROLLER), coordinated.group(), configs)) {
                var next = members.add(TOPIC, Map.of());
                var later = KafkaClients.write(cluster.node(CONTROLLER), TOPIC, PARTITIONS, 600, 700);
                members.until("the next one goes on", () -> next.records.size() >= 100);
                assertEquals(later, Members.read(next));
            }
        }
    }
}
