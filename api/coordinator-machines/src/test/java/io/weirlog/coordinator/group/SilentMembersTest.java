package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static io.weirlog.coordinator.group.GroupBench.member;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.assignment.AssignorKind;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// When a member that has stopped its heartbeats is removed: across coordinators, and after a disconnection.
class SilentMembersTest {
    private static final int SESSION_MILLIS = 45_000;
    private static final int STEP_MILLIS = 50;

    enum Protocol {
        CLASSIC(3_000),
        CONSUMER(5_000);

        final int heartbeatMillis;

        Protocol(int heartbeatMillis) {
            this.heartbeatMillis = heartbeatMillis;
        }
    }

    /// A group with one member, whose last heartbeat has just arrived.
    private static final class Lone {
        final ClassicBench classic = new ClassicBench(GroupConfig.DEFAULT);
        final GroupBench bench = classic.machine;
        final Protocol protocol;
        final int epoch;

        Lone(Protocol protocol) {
            this(protocol, Optional.empty());
        }

        Lone(Protocol protocol, Optional<InstanceId> instance) {
            this.protocol = protocol;
            if (protocol == Protocol.CLASSIC) {
                epoch = classic.stable(_ -> ClassicBench.consumer(instance, SESSION_MILLIS, 300_000, List.of()), "a");
            } else {
                var metadata = new MemberMetadata(
                        instance, "", "", Subscription.of("orders"), SESSION_MILLIS, 300_000, AssignorKind.STICKY);
                var join = new GroupRequest.Join(GROUP, member("a"), metadata.with(KafkaMember.consumer("")));
                epoch = bench.ask(GroupReply.Membership.class, join).epoch();
            }
            beats(3, protocol.heartbeatMillis);
        }

        void beats(int count, int intervalMillis) {
            for (int i = 0; i < count; i++) {
                bench.pass(intervalMillis);
                if (protocol == Protocol.CLASSIC) {
                    classic.beat("a", epoch).done();
                } else {
                    bench.beat("a", epoch, GroupBench.partitions(0, 1, 2, 3));
                }
            }
        }

        void disconnect() {
            var told = protocol == Protocol.CLASSIC ? OptionalInt.empty() : OptionalInt.of(protocol.heartbeatMillis);
            bench.ask(GroupReply.Done.class, new GroupRequest.Disconnected(GROUP, member("a"), told));
        }

        /// Returns the time until the member is removed.
        ///
        /// @param moves the times at which the coordinator changes
        int millisUntilRemoved(Integer... moves) {
            int millis = 0;
            for (; bench.describe().summary().members() > 0; millis += STEP_MILLIS) {
                if (List.of(moves).contains(millis)) {
                    bench.failOver();
                }
                bench.pass(STEP_MILLIS);
            }
            return millis;
        }
    }

    private static void assertBetween(int min, int max, int millis) {
        assertTrue(millis >= min && millis <= max, millis + " ms are not from " + min + " to " + max);
    }

    @ParameterizedTest
    @EnumSource
    void aChangeAtAnyTimeCostsAtMostALateHeartbeatOrTheTimeToReturn(Protocol protocol) {
        for (int move = 0; move < SESSION_MILLIS; move += 950) {
            int lateMillis = protocol == Protocol.CLASSIC ? 4_250 : 6_250;
            int lostMillis = move < lateMillis ? move : Math.max(1_250, move + 5_000 - SESSION_MILLIS);
            assertBetween(SESSION_MILLIS, SESSION_MILLIS + lostMillis, new Lone(protocol).millisUntilRemoved(move));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRollingRestartDoesNotRenewTheSession(Protocol protocol) {
        assertBetween(SESSION_MILLIS, 50_000, new Lone(protocol).millisUntilRemoved(10_900, 21_800, 32_700, 43_600));
    }

    @ParameterizedTest
    @EnumSource
    void aWrongWallClockShortensNoSession(Protocol protocol) {
        var group = new Lone(protocol);
        group.bench.pass(20_000);
        group.bench.stepWallClock(7_200_000);
        assertBetween(25_000, 26_250, group.millisUntilRemoved(0));
    }

    @ParameterizedTest
    @EnumSource
    void aLateMemberHasTimeToFindTheNextCoordinatorAndThenAWholeSession(Protocol protocol) {
        var group = new Lone(protocol);
        group.bench.pass(SESSION_MILLIS - 1);
        group.bench.failOver();
        group.beats(1, 4_999);
        assertEquals(SESSION_MILLIS, group.millisUntilRemoved(0));
    }

    @ParameterizedTest
    @EnumSource
    void aMemberThatWasOverdueOnceIsNoticedAgain(Protocol protocol) {
        var group = new Lone(protocol);
        group.beats(1, 44_000);
        group.beats(2, protocol.heartbeatMillis);
        assertBetween(SESSION_MILLIS, 46_250, group.millisUntilRemoved(10_000));
    }

    @ParameterizedTest
    @EnumSource
    void regularHeartbeatsWriteNothing(Protocol protocol) {
        var group = new Lone(protocol);
        assertFalse(group.bench.log.stream().anyMatch(GroupRecord.SilenceChanged.class::isInstance));
        group.beats(1, 15_000);
        int records = group.bench.log.size();
        group.beats(20, 15_000);
        assertEquals(records, group.bench.log.size(), "a long interval is overdue only the first time");
    }

    @ParameterizedTest
    @EnumSource
    void aPausedCoordinatorFirstReadsItsHeartbeats(Protocol protocol) {
        var group = new Lone(protocol);
        int records = group.bench.log.size();
        group.bench.pause(40_000);
        group.beats(1, 100);
        assertEquals(records, group.bench.log.size());
    }

    @ParameterizedTest
    @EnumSource
    void aSilenceTakesFewRecordsAndLeavesNone(Protocol protocol) {
        var group = new Lone(protocol);
        int records = group.bench.log.size();
        assertEquals(SESSION_MILLIS, group.millisUntilRemoved());
        assertTrue(group.bench.log.size() - records <= 45);
        assertEquals(1, group.bench.machine().records().size());
    }

    @ParameterizedTest
    @EnumSource
    void aDisconnectedMemberIsRemovedAfterTwoHeartbeats(Protocol protocol) {
        var group = new Lone(protocol);
        group.disconnect();
        assertEquals(2 * protocol.heartbeatMillis, group.millisUntilRemoved());
    }

    @ParameterizedTest
    @EnumSource
    void aDisconnectedMemberHasTimeToConnectAgainAndThenAWholeSession(Protocol protocol) {
        var group = new Lone(protocol);
        group.bench.pass(20_000);
        group.disconnect();
        group.beats(1, 2_999);
        assertEquals(SESSION_MILLIS, group.millisUntilRemoved());
    }

    @ParameterizedTest
    @EnumSource
    void aDisconnectedStaticMemberKeepsItsSession(Protocol protocol) {
        var group = new Lone(protocol, Optional.of(new InstanceId("host")));
        group.disconnect();
        assertEquals(SESSION_MILLIS, group.millisUntilRemoved());
    }
}
