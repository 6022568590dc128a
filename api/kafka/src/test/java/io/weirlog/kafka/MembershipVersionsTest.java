package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The life of a member of a classic group, in each version: it joins, assigns, commits and leaves.
class MembershipVersionsTest {
    private static final byte[] ASSIGNMENT = {3, 4, 5};

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
        node.create(Samples.TOPIC, 2);
        GroupSamples.make(node);
    }

    /// An answer without an error, in that version or else in the newest one of the API.
    private static AbstractResponse ask(Wire client, ApiKeys key, int version, ApiMessage request) throws IOException {
        var answer = client.ask(key, version, request);
        assertEquals(Set.of(Errors.NONE), answer.errorCounts().keySet(), answer::toString);
        return answer;
    }

    private static int version(ApiKeys key, int version) {
        var api = KafkaSide.of(node).apis().find(key.id).orElseThrow();
        return Math.clamp(version, api.minVersion(), api.maxVersion());
    }

    private static JoinGroupResponseData join(Wire client, int version, String group) throws IOException {
        var request = GroupSamples.join(group, "");
        if (version >= 4) {
            var first = (JoinGroupResponse) client.ask(ApiKeys.JOIN_GROUP, version, request);
            assertEquals(Errors.MEMBER_ID_REQUIRED, first.error());
            request.setMemberId(first.data().memberId());
        }
        return ((JoinGroupResponse) ask(client, ApiKeys.JOIN_GROUP, version, request)).data();
    }

    private static long committed(Wire client, String group, JoinGroupResponseData member, int version)
            throws IOException {
        var fetch = GroupSamples.fetch(group, version);
        // Some clients, such as franz-go, name a classic member here too.
        fetch.groups().forEach(one -> one.setMemberId(member.memberId()).setMemberEpoch(member.generationId()));
        var fetched = (OffsetFetchResponse) ask(client, ApiKeys.OFFSET_FETCH, version, fetch);
        var partitions = fetched.group(group).topics().getFirst().partitions();
        assertEquals(OffsetFetchResponse.INVALID_OFFSET, partitions.get(1).committedOffset());
        assertEquals("a note", partitions.get(0).metadata());
        return partitions.get(0).committedOffset();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9})
    void aMemberLivesInEach(int version) throws IOException {
        var group = "version " + version;
        try (var client = Wire.to(node)) {
            var joined = join(client, version, group);
            var member = joined.memberId();
            assertEquals(member, joined.leader());
            assertEquals("one", joined.protocolName());
            assertEquals(
                    List.of(member),
                    joined.members().stream().map(one -> one.memberId()).toList());
            var sync = new SyncGroupRequestData()
                    .setGroupId(group)
                    .setMemberId(member)
                    .setGenerationId(joined.generationId())
                    .setAssignments(List.of(
                            new SyncGroupRequestAssignment().setMemberId(member).setAssignment(ASSIGNMENT)));
            var synced =
                    (SyncGroupResponse) ask(client, ApiKeys.SYNC_GROUP, version(ApiKeys.SYNC_GROUP, version), sync);
            assertArrayEquals(ASSIGNMENT, synced.data().assignment());
            ask(
                    client,
                    ApiKeys.HEARTBEAT,
                    version(ApiKeys.HEARTBEAT, version),
                    new HeartbeatRequestData()
                            .setGroupId(group)
                            .setMemberId(member)
                            .setGenerationId(joined.generationId()));
            ask(
                    client,
                    ApiKeys.OFFSET_COMMIT,
                    version(ApiKeys.OFFSET_COMMIT, version),
                    GroupSamples.commit(group, member, joined.generationId(), 1_000_000 + version));
            assertEquals(1_000_000 + version, committed(client, group, joined, version(ApiKeys.OFFSET_FETCH, version)));
            var leaveVersion = version(ApiKeys.LEAVE_GROUP, version);
            ask(client, ApiKeys.LEAVE_GROUP, leaveVersion, GroupSamples.leave(group, member, leaveVersion));
        }
    }
}
