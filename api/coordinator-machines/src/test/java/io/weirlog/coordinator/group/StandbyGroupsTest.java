package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static io.weirlog.coordinator.group.GroupBench.orders;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.coordinator.SiteView;
import io.weirlog.coordinator.SiteView.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Who may move a group in a cluster that is not the primary.
class StandbyGroupsTest {
    private static final GroupRequest JOIN = new GroupRequest.Join(
            GROUP, GroupBench.member("b"), GroupBench.metadata(Optional.empty(), Subscription.of("orders")));
    private static final GroupRequest DELETION = new GroupRequest.DeleteOffsets(GROUP, List.of(orders(0)), false);

    private final GroupBench bench = new GroupBench(GroupConfig.DEFAULT, 1);

    StandbyGroupsTest() {}

    @Test
    void membersCommitDuringADemotionButNotAfterIt() {
        var member = bench.settle(bench.join("a"));
        become(Role.DEMOTING);
        bench.assertRefused(GroupError.NOT_PRIMARY, JOIN);
        assertEquals(Optional.empty(), bench.result(GroupBench.commit("a", member.epoch(), 0, 5)));

        become(Role.DEMOTED);

        bench.assertRefused(GroupError.NOT_PRIMARY, GroupBench.commit("a", member.epoch(), 0, 6));
    }

    @Test
    void onlyTheMirrorMovesAGroupOfAFormerPrimary() {
        bench.result(commit(5));
        become(Role.STANDBY);

        List.of(JOIN, commit(9), DELETION, GroupBench.fromKafka(classicCommit()))
                .forEach(request -> bench.assertRefused(GroupError.NOT_PRIMARY, request));

        bench.result(ofMirror(commit(7)));
        assertEquals(Map.of(0, 7L), bench.committed());
        bench.result(ofMirror(DELETION));
        assertEquals(Map.of(), bench.committed());
    }

    @Test
    void noMemberKeepsAPromotionFromCommittingTheLastOffsets() {
        bench.result(commit(5));
        become(Role.PROMOTING);

        bench.assertRefused(GroupError.NOT_PRIMARY, JOIN);
        assertEquals(Optional.empty(), bench.result(commit(7)));

        become(Role.PRIMARY);
        bench.settle(bench.join("a"));
        assertEquals(Map.of(0, 7L), bench.committed());
    }

    @Test
    void aGroupThatBeganInTheStandbyStaysItsOwnUntilItIsUsedInAPrimary() {
        become(Role.STANDBY);
        bench.result(GroupBench.fromKafka(classicCommit()));
        bench.failOver();
        become(Role.STANDBY);

        bench.result(ofMirror(DELETION));
        assertEquals(Map.of(0, 3L), bench.committed());
        assertEquals(Optional.empty(), bench.result(commit(4)));

        become(Role.PRIMARY);
        bench.result(commit(5));
        become(Role.STANDBY);
        bench.assertRefused(GroupError.NOT_PRIMARY, commit(6));
    }

    @Test
    void aMemberFromBeforeTheRoleReadsOnUntilTheMirrorClaimsItsGroup() {
        var member = bench.settle(bench.join("a"));
        bench.result(GroupBench.commit("a", member.epoch(), 0, 9));
        become(Role.STANDBY);
        bench.beat("a", member.epoch(), member.assigned());

        assertEquals(Optional.empty(), bench.result(ofMirror(commit(2))));

        assertEquals(Map.of(0, 2L), bench.committed());
        assertEquals(List.of(), bench.describe().members());
        bench.assertRefused(GroupError.NOT_PRIMARY, GroupBench.heartbeat("a", member.epoch(), member.assigned(), 0));
    }

    @Test
    void aGroupThatReadsNoCopyWorksInAStandby() {
        bench.result(commit(5));
        bench.machine().follow(new SiteView(Role.STANDBY, _ -> false));

        assertEquals(Optional.empty(), bench.result(commit(6)));
    }

    private void become(Role role) {
        bench.machine().follow(new SiteView(role, _ -> true));
    }

    private static GroupRequest.CommitOffsets commit(long offset) {
        return GroupBench.commit(Optional.empty(), orders(0), offset, "");
    }

    private static GroupRequest classicCommit() {
        return new GroupRequest.Classic(
                new ClassicRequest.Commit(GROUP, Optional.empty(), commit(3).offsets(), Optional.empty()));
    }

    private static GroupRequest ofMirror(GroupRequest request) {
        return new GroupRequest.From(new Caller("mirror", "", true, false, true, true), request);
    }
}
