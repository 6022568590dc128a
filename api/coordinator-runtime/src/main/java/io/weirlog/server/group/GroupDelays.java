package io.weirlog.server.group;

import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.GroupDelay;
import io.weirlog.v1.GroupDelayKind;
import java.util.Collection;
import java.util.List;

/// Converts the reasons why a group is not stable to protobuf.
final class GroupDelays {
    private GroupDelays() {}

    static GroupDelay message(io.weirlog.coordinator.group.GroupDelay delay, MetadataImage image) {
        return switch (delay) {
            case io.weirlog.coordinator.group.GroupDelay.Regrouping() ->
                GroupDelay.newBuilder()
                        .setKind(GroupDelayKind.GROUP_DELAY_KIND_REGROUPING)
                        .build();
            case io.weirlog.coordinator.group.GroupDelay.Revoking revoking ->
                GroupDelay.newBuilder()
                        .setKind(GroupDelayKind.GROUP_DELAY_KIND_REVOKING)
                        .setMemberId(revoking.member().value())
                        .addAllPartitions(GroupTopics.messages(revoking.partitions(), image))
                        .setLastsFor(ProtoTimes.duration(revoking.heldMillis()))
                        .setSilentFor(ProtoTimes.duration(revoking.silentMillis()))
                        .setEndsWithin(ProtoTimes.duration(revoking.fencedMillis()))
                        .build();
            case io.weirlog.coordinator.group.GroupDelay.Waiting waiting ->
                GroupDelay.newBuilder()
                        .setKind(GroupDelayKind.GROUP_DELAY_KIND_WAITING)
                        .setMemberId(waiting.member().value())
                        .addAllPartitions(GroupTopics.messages(waiting.partitions(), image))
                        .addAllAwaitedMemberIds(names(waiting.holders()))
                        .build();
            case io.weirlog.coordinator.group.GroupDelay.Joining joining ->
                GroupDelay.newBuilder()
                        .setKind(GroupDelayKind.GROUP_DELAY_KIND_JOINING)
                        .addAllAwaitedMemberIds(names(joining.missing()))
                        .setLastsFor(ProtoTimes.duration(joining.lastsMillis()))
                        .setEndsWithin(ProtoTimes.duration(joining.endsMillis()))
                        .setCause(joining.cause())
                        .build();
            case io.weirlog.coordinator.group.GroupDelay.Assigning assigning ->
                GroupDelay.newBuilder()
                        .setKind(GroupDelayKind.GROUP_DELAY_KIND_ASSIGNING)
                        .addAllAwaitedMemberIds(names(assigning.leader()))
                        .setCause(assigning.cause())
                        .build();
        };
    }

    private static List<String> names(Collection<MemberId> members) {
        return members.stream().map(MemberId::value).toList();
    }
}
