package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A second member joins a group, and waits until the first one joins again.
@Timeout(60)
class WaitingMembersTest {
    private static final String GROUP = "waiting";
    private static final int JOIN = 3;
    private static final int HEARTBEAT = 4;

    private TestNode node;
    private Wire first;
    private JoinGroupResponseData leader;

    @BeforeEach
    void form(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
        node.create(Samples.TOPIC, 1);
        GroupSamples.make(node);
        first = Wire.to(node);
        // This group's coordinator may load later than those of the samples.
        var answer = new AtomicReference<>(new JoinGroupResponseData());
        await(() -> {
            var joined = (JoinGroupResponse) first.ask(ApiKeys.JOIN_GROUP, JOIN, GroupSamples.join(GROUP, ""));
            answer.set(joined.data());
            return !(joined.error().exception() instanceof RetriableException);
        });
        leader = answer.get();
        assertEquals(Errors.NONE, Errors.forCode(leader.errorCode()));
        first.ask(
                ApiKeys.SYNC_GROUP,
                0,
                new SyncGroupRequestData()
                        .setGroupId(GROUP)
                        .setMemberId(leader.memberId())
                        .setGenerationId(leader.generationId())
                        .setAssignments(List.of(new SyncGroupRequestAssignment().setMemberId(leader.memberId()))));
        assertEquals(Errors.NONE, beat());
    }

    @AfterEach
    void end() throws IOException {
        first.close();
        node.close();
    }

    private static HeartbeatRequestData heartbeat(JoinGroupResponseData member) {
        return new HeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(member.memberId())
                .setGenerationId(member.generationId());
    }

    /// What the first member hears.
    private Errors beat() throws IOException {
        return ((HeartbeatResponse) first.ask(ApiKeys.HEARTBEAT, HEARTBEAT, heartbeat(leader))).error();
    }

    private RequestHeader join(Wire client, String member) throws IOException {
        var header = client.send(ApiKeys.JOIN_GROUP, JOIN, GroupSamples.join(GROUP, member));
        await(() -> beat() == Errors.REBALANCE_IN_PROGRESS);
        return header;
    }

    private static JoinGroupResponseData joined(Wire client, RequestHeader header) throws IOException {
        var answer = (JoinGroupResponse) client.read(header);
        assertEquals(Errors.NONE, answer.error());
        return answer.data();
    }

    private void joinAgain() throws IOException {
        var again = first.send(ApiKeys.JOIN_GROUP, JOIN, GroupSamples.join(GROUP, leader.memberId()));
        assertEquals(2, joined(first, again).members().size());
    }

    /// As in Kafka, later requests wait behind it.
    @Test
    void itsNextRequestDoesNotEndTheWait() throws IOException {
        try (var second = Wire.to(node)) {
            var join = join(second, "");
            var beat = second.send(ApiKeys.HEARTBEAT, HEARTBEAT, heartbeat(leader));
            joinAgain();
            assertEquals(leader.generationId() + 1, joined(second, join).generationId());
            assertEquals(Errors.ILLEGAL_GENERATION, ((HeartbeatResponse) second.read(beat)).error());
        }
    }

    @Test
    void itIsSentAwayWhenTheBrokerStops() throws Exception {
        try (var second = Wire.to(node)) {
            var join = join(second, "");
            var stopping = Thread.startVirtualThread(node::close);
            assertEquals(Errors.NOT_COORDINATOR, ((JoinGroupResponse) second.read(join)).error());
            assertTrue(second.isClosed());
            stopping.join();
        }
    }

    @Test
    void itComesAgainOverAnotherConnection() throws IOException {
        String id;
        try (var second = Wire.to(node)) {
            var request = GroupSamples.join(GROUP, "");
            id = ((JoinGroupResponse) second.ask(ApiKeys.JOIN_GROUP, 4, request))
                    .data()
                    .memberId();
            join(second, id);
        }
        try (var second = Wire.to(node)) {
            var again = second.send(ApiKeys.JOIN_GROUP, JOIN, GroupSamples.join(GROUP, id));
            joinAgain();
            assertEquals(id, joined(second, again).memberId());
        }
    }
}
