package io.weirlog.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.AssignorKind;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.MemberMetadata;
import io.weirlog.coordinator.group.Subscription;
import io.weirlog.memory.HeapAccount;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Which partitions a member may hold, from what it reports and what it was assigned.
class ConsumerMemberTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final MemberMetadata TERMS =
            new MemberMetadata(Optional.empty(), "", "", Subscription.of("orders"), 1_000, 1_000, AssignorKind.STICKY);
    private static final Optional<NavigableSet<TopicPartition>> UNCHANGED = Optional.empty();

    private final ConsumerMember member = ConsumerMember.joined(TERMS, assigned(1, 0, 1));

    private static NavigableSet<TopicPartition> partitions(int... numbers) {
        var all = new TreeSet<TopicPartition>();
        for (var number : numbers) {
            all.add(new TopicPartition(TOPIC, number));
        }
        return all;
    }

    private static GroupReply.Membership assigned(int epoch, int... partitions) {
        return new GroupReply.Membership(
                new MemberId("member"),
                epoch,
                partitions(partitions),
                partitions(),
                OptionalLong.empty(),
                1_000,
                OptionalInt.empty());
    }

    @Test
    void holdsWhatItWasAssignedUntilItReportsOtherwise() {
        var less = member.after(TERMS, 1, member.held(1, UNCHANGED), assigned(2, 0));
        assertEquals(partitions(0, 1), less.held(2, UNCHANGED));
        assertEquals(partitions(0), less.held(2, Optional.of(partitions(0))));
    }

    /// The member reports it once, and the coordinator was in the next epoch by then.
    @Test
    void repeatsThatAPartitionWasGivenUp() {
        var less = member.after(TERMS, 1, member.held(1, UNCHANGED), assigned(2, 0));
        var report = less.held(2, Optional.of(partitions(0)));
        var next = less.after(TERMS, 2, report, assigned(3, 0, 2));
        assertEquals(partitions(0, 2), next.held(3, UNCHANGED));
    }

    /// Its coordinator went elsewhere and came back: what is known here would hide a partition that was given up there.
    @Test
    void isForgottenOnceItHasGoneOnElsewhere() {
        var members = new ConsumerMembers(1 << 20, HeapAccount.unlimited());
        var group = new GroupId("readers");
        var id = new MemberId("member");
        members.joined(group, id, member);
        assertEquals(Optional.of(member), members.findIn(1, group, id));
        assertEquals(Optional.empty(), members.findIn(2, group, id));
        assertEquals(Optional.empty(), members.findIn(-1, group, id), "it leaves, and names no epoch");
    }

    /// The answer repeats the assignment, which the member may add at any moment.
    @Test
    void holdsWhatItHearsAfterAMissedAnswer() {
        var missed = member.after(TERMS, 1, member.held(1, UNCHANGED), assigned(2, 0, 1, 2));
        var more = missed.after(TERMS, 1, missed.held(1, Optional.of(partitions(0))), assigned(2, 0, 1, 2));
        assertEquals(partitions(0, 1, 2), more.held(2, UNCHANGED));
        var same = more.after(TERMS, 2, more.held(2, Optional.of(partitions(0, 1))), assigned(2, 0, 1, 2));
        assertEquals(partitions(0, 1, 2), same.held(2, UNCHANGED));
    }

    /// librdkafka postpones an assignment while it takes an earlier one, and forgets it if that one returns.
    @Test
    void doesNotHoldWhatCameAndWentWhileItWasBusy() {
        var postponed = member.after(TERMS, 1, member.held(1, UNCHANGED), assigned(2, 0, 1, 2));
        var same = postponed.after(TERMS, 2, postponed.held(2, Optional.of(partitions(0, 1))), assigned(3, 0, 1));
        assertEquals(partitions(0, 1), same.held(3, UNCHANGED));
    }

    @Test
    void doesNotHoldWhatCameAndWentInMissedAnswers() {
        var missed = member.after(TERMS, 1, member.held(1, UNCHANGED), assigned(2, 0, 1, 2));
        var same = missed.after(TERMS, 1, missed.held(1, Optional.of(partitions(0, 1))), assigned(3, 0, 1));
        assertEquals(partitions(0, 1), same.held(3, UNCHANGED));
    }

    @Test
    void ignoresAReportThatALaterHeartbeatHasOvertaken() {
        var more = member.after(TERMS, 1, member.held(1, UNCHANGED), assigned(2, 0, 1, 2));
        var less = more.after(TERMS, 2, more.held(2, UNCHANGED), assigned(3, 0, 1));
        assertEquals(partitions(0, 1, 2), less.held(1, Optional.of(partitions(0, 1))));

        var members = new ConsumerMembers(1 << 20, HeapAccount.unlimited());
        var group = new GroupId("readers");
        var id = new MemberId("member");
        members.answered(group, id, less);
        members.answered(group, id, member.after(TERMS, 1, partitions(0, 1), assigned(3, 0, 1)));
        assertEquals(Optional.of(less), members.find(group, id), "its answer came last");
    }

    @Test
    void largeSubscriptionsOfFormerMembersAreEvicted() {
        var members = new ConsumerMembers(1 << 20, HeapAccount.unlimited());
        var group = new GroupId("readers");
        var large = ConsumerMember.joined(TERMS.with(Subscription.of("x".repeat(600_000))), assigned(1));
        members.joined(group, new MemberId("former"), large);
        members.joined(group, new MemberId("next"), large);
        assertEquals(Optional.empty(), members.find(group, new MemberId("former")));
        assertEquals(Optional.of(large), members.find(group, new MemberId("next")));
    }

    @Test
    void theIntervalAtRestGrowsWithTheMembersOfTheBroker() {
        var members = new ConsumerMembers(1 << 30, HeapAccount.unlimited());
        assertEquals(1_000, members.briskHeartbeatMillis());
        for (int i = 0; i < 1_000; i++) {
            members.joined(new GroupId("group-" + i), new MemberId("member"), member);
        }
        assertEquals(4_000, members.briskHeartbeatMillis());
    }
}
