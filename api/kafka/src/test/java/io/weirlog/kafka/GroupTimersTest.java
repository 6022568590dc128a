package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The cluster's settings that make groups react sooner.
@Tag("slow")
@Timeout(120)
class GroupTimersTest {
    private static final String TOPIC = "orders";
    private static final int LONG_MILLIS = 1_800_000;

    private static ConsumerGroupHeartbeatResponseData join(Wire wire, String group, String member) throws IOException {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setRebalanceTimeoutMs(LONG_MILLIS)
                .setSubscribedTopicNames(List.of(TOPIC));
        var answers = new ArrayList<ConsumerGroupHeartbeatResponseData>();
        await(() -> {
            wire.ask(ApiKeys.FIND_COORDINATOR, 5, new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)));
            answers.add(
                    ((ConsumerGroupHeartbeatResponse) wire.ask(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request)).data());
            return answers.getLast().errorCode() == Errors.NONE.code();
        });
        return answers.getLast();
    }

    private static void joinClassic(Wire wire, String group) throws IOException {
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(LONG_MILLIS)
                .setRebalanceTimeoutMs(LONG_MILLIS)
                .setProtocolType("connect");
        request.protocols().add(new JoinGroupRequestProtocol().setName("default"));
        var answers = new ArrayList<JoinGroupResponse>();
        await(() -> {
            answers.add((JoinGroupResponse) wire.ask(ApiKeys.JOIN_GROUP, 3, request));
            return answers.getLast().error() == Errors.NONE;
        });
        var joined = answers.getLast().data();
        var heartbeat = new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId());
        for (int i = 0; i < 3; i++) {
            wire.ask(ApiKeys.HEARTBEAT, 3, heartbeat);
        }
    }

    private static int members(TestNode node, String group) {
        return GroupsServiceGrpc.newBlockingStub(node.channel)
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId(group).build())
                .getMembersCount();
    }

    @Test
    void heartbeatsAreFrequentWhilePartitionsMoveUnlessTheGroupSetsThem(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.in(folder).start();
                var admin = Admins.of(node);
                var wire = Wire.to(node)) {
            node.create(TOPIC, 2);
            assertEquals(1_000, join(wire, "plain", "holder").heartbeatIntervalMs());
            assertEquals(100, join(wire, "plain", "newcomer").heartbeatIntervalMs());

            ConsumerProtocolTest.configure(admin, "set", Map.of("consumer.heartbeat.interval.ms", "5000"));
            // A heartbeat does not wait long for the configs.
            await(() -> join(wire, "set", "holder").heartbeatIntervalMs() == 5_000);
            await(() -> join(wire, "set", "newcomer").heartbeatIntervalMs() == 5_000);
        }
    }

    @Test
    void disconnectedMembersLeaveLongBeforeTheirSessionsEnd(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.in(folder).start();
                var admin = Admins.of(node)) {
            node.create(TOPIC, 1);
            var timeouts = Map.of(
                    "consumer.session.timeout.ms",
                    Integer.toString(LONG_MILLIS),
                    "consumer.heartbeat.interval.ms",
                    "200");
            ConsumerProtocolTest.configure(admin, "consumers", timeouts);
            try (var wire = Wire.to(node)) {
                await(() -> join(wire, "consumers", "one").heartbeatIntervalMs() == 200);
                joinClassic(wire, "kept");
            }
            node.client().settings().set(Map.of("group.disconnect.removal.enable", "true"));
            try (var wire = Wire.to(node)) {
                await(() -> join(wire, "consumers", "one").heartbeatIntervalMs() == 200);
                joinClassic(wire, "classic");
            }
            await(() -> members(node, "consumers") == 0 && members(node, "classic") == 0);
            assertEquals(1, members(node, "kept"));
        }
    }
}
