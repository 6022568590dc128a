package io.weirlog.server.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.SiteView;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicMetadata;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupMachine;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.coordinator.group.OpaqueBytes;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.coordinator.CoordinatorEvent;
import io.weirlog.server.coordinator.CoordinatorMachine.Backlog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The heartbeats of an overdue classic member while the replicas of its coordinator lag.
class GroupMachineAdapterTest {
    private static final GroupId GROUP = new GroupId("readers");
    private static final ClassicRequest.Ref MEMBER = new ClassicRequest.Ref(new MemberId("a"), 1, Optional.empty());

    private final GroupMachineAdapter machine = new GroupMachineAdapter(
            new GroupMachine(GroupConfig.DEFAULT, GroupConfig.DEFAULT::memoryBytes),
            () -> new Topics(1, Map.of(), false),
            () -> SiteView.PRIMARY);
    private long nowMillis;
    private long requests;
    private long uncommitted;
    private boolean isLate;

    @BeforeEach
    void join() {
        machine.follow(() -> new Backlog(uncommitted, isLate));
        step(new CoordinatorEvent.Loaded<>(now()));
        step(new CoordinatorEvent.TopicsChanged<>(now(), MetadataImage.EMPTY));
        var protocols = List.of(new ClassicMetadata.Protocol("range", OpaqueBytes.of(new byte[1])));
        var metadata = new ClassicMetadata(Optional.empty(), "", "", 45_000, 60_000, "connect", protocols, Set.of());
        ask(new ClassicRequest.Join(GROUP, MEMBER.member(), ClassicRequest.IdSource.DRAWN, metadata, "", true));
        pass(GroupConfig.DEFAULT.initialRebalanceMillis());
        ask(new ClassicRequest.Sync(GROUP, MEMBER, Optional.empty(), Optional.empty(), Map.of()));
        uncommitted = 0;
    }

    private Moment now() {
        return new Moment(nowMillis, nowMillis);
    }

    private Decision<GroupReply> step(CoordinatorEvent<GroupRequest> event) {
        var decision = machine.step(event);
        uncommitted += decision.parts().stream().mapToInt(List::size).sum();
        return decision;
    }

    private Decision<GroupReply> ask(ClassicRequest request) {
        return step(new CoordinatorEvent.Requested<>(
                now(), new RequestNumber(requests++), new GroupRequest.Classic(request)));
    }

    private void pass(long millis) {
        long end = nowMillis + millis;
        while (machine.nextTickMillis().orElseThrow() <= end) {
            nowMillis = Math.max(nowMillis, machine.nextTickMillis().orElseThrow());
            step(new CoordinatorEvent.Tick<>(now()));
        }
        nowMillis = end;
    }

    private boolean heartbeatWaits() {
        var reply = ask(new ClassicRequest.Heartbeat(GROUP, MEMBER)).replies().getFirst();
        assertEquals(new GroupReply.Done(), reply.reply());
        return reply.restsOnRecords();
    }

    @Test
    void noHeartbeatSucceedsWhileASuccessorCouldContinueTheSilence() {
        pass(30_000);
        uncommitted = 0;
        assertTrue(heartbeatWaits());
        assertTrue(heartbeatWaits(), "the client has given up the first one, and asks again");
        uncommitted = 0;
        assertFalse(heartbeatWaits());
    }

    @Test
    void noSilenceIsStoredWhileCommitsAreLate() {
        isLate = true;
        pass(10_000);
        assertEquals(0, uncommitted, "a record would hold up the answers to all groups");
        assertFalse(heartbeatWaits());
        isLate = false;
        pass(20_000);
        assertTrue(uncommitted > 0);
    }
}
