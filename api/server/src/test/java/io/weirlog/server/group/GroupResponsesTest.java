package io.weirlog.server.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.coordinator.Moment;
import io.weirlog.server.coordinator.RequestNumber;
import io.weirlog.server.group.core.ClassicRequest;
import io.weirlog.server.group.core.ClassicTerms;
import io.weirlog.server.group.core.GroupConfig;
import io.weirlog.server.group.core.GroupEvent;
import io.weirlog.server.group.core.GroupId;
import io.weirlog.server.group.core.GroupMachine;
import io.weirlog.server.group.core.GroupRequest;
import io.weirlog.server.group.core.InstanceId;
import io.weirlog.server.group.core.MemberId;
import io.weirlog.server.group.core.OpaqueBytes;
import io.weirlog.server.group.core.Outcome;
import io.weirlog.server.group.core.Topics;
import io.weirlog.v1.GroupState;
import io.weirlog.v1.Leader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupResponsesTest {
    private static final GroupId GROUP = new GroupId("app");
    private static final MemberId MEMBER = new MemberId("app-1");

    private final GroupMachine machine =
            new GroupMachine(GroupConfig.DEFAULT.withInitialRebalanceMillis(0), GroupConfig.DEFAULT::memoryBytes);

    private Outcome.Answer ask(GroupRequest request) {
        return machine.step(new GroupEvent.Requested(new Moment(2_000, 2_000), new RequestNumber(1), request))
                .answers()
                .getFirst();
    }

    /// `weirlog group describe` shows Kafka's clients too.
    @Test
    void classicMembersAreDescribed() {
        machine.step(new GroupEvent.Loaded(new Moment(1_000, 1_000)));
        machine.step(new GroupEvent.TopicsChanged(new Moment(1_000, 1_000), new Topics(1, Map.of())));
        var terms = new ClassicTerms(
                Optional.of(new InstanceId("host-1")),
                "app",
                "/10.0.0.1",
                10_000,
                20_000,
                "consumer",
                List.of(new ClassicTerms.Protocol("range", OpaqueBytes.EMPTY)),
                Set.of("orders"));
        ask(new GroupRequest.Classic(
                new ClassicRequest.Join(GROUP, MEMBER, ClassicRequest.IdSource.DRAWN, terms, "", true)));

        var described = GroupResponses.described(
                ask(new GroupRequest.DescribeGroup(GROUP)).reply(), Leader.getDefaultInstance(), MetadataImage.EMPTY);
        assertEquals(GroupState.GROUP_STATE_RECONCILING, described.getState());
        assertEquals("member app-1 joins; the leader has still to assign", described.getReason());
        var member = described.getMembers(0);
        assertEquals("app-1", member.getMemberId());
        assertEquals("host-1", member.getInstanceId());
        assertEquals(1, member.getMemberEpoch());
        assertEquals("app", member.getSubscription().getClientId());
        assertEquals(List.of("orders"), member.getSubscription().getTopicsList());
    }
}
