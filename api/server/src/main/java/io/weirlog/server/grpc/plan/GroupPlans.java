package io.weirlog.server.grpc.plan;

import static io.weirlog.server.grpc.plan.Words.count;
import static io.weirlog.server.grpc.plan.Words.number;

import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.group.OffsetResets;
import io.weirlog.server.partition.PartitionGaps;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.DeleteGroupRequest;
import io.weirlog.v1.DeleteGroupResponse;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.OffsetResetResult;
import io.weirlog.v1.SetOffsetsRequest;
import io.weirlog.v1.SetOffsetsResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Collectors;

/// Plans the changes of consumer groups.
final class GroupPlans {
    static final List<Planner<?, ?>> ALL = List.of(
            new Planner<>(GroupsServiceGrpc.getSetOffsetsMethod(), GroupPlans::seek),
            new Planner<>(GroupsServiceGrpc.getDeleteGroupMethod(), GroupPlans::delete));

    private GroupPlans() {}

    private static void seek(SetOffsetsRequest request, Draft<SetOffsetsResponse> plan) {
        var moves = whole(plan.check()).getResultsList();
        plan.pin(pinned(request, moves));
        moves.stream()
                .map(OffsetResetResult::getTopic)
                .distinct()
                .forEach(topic -> plan.restsOn(plan.image().topic(topic).map(TopicImage::id)));
        sayEffects(request.getGroupId(), moves, plan);
        plan.say("No record is deleted, and other groups are not affected.");
        plan.say(count(moves.size(), "partition") + ":");
        plan.table(
                "Plan",
                List.of("Partition", "Old offset", "New offset"),
                moves.stream()
                        .map(one -> List.of(
                                one.getTopic() + "-" + one.getPartition(),
                                one.hasOldOffset() ? number(one.getOldOffset()) : "–",
                                number(one.getNewOffset())))
                        .toList());
        plan.reports(done -> {
            var moved = count(whole(done).getResultsCount(), "partition") + " moved.";
            return request.getOnlyNewGroup() ? request.getGroupId() + " was created." : moved;
        });
    }

    private static SetOffsetsResponse whole(SetOffsetsResponse response) {
        ProblemException.throwIfPresent(OffsetResets.refusal(response));
        return response;
    }

    /// The start of a log stays unresolved, because retention may delete its offset before the confirmation.
    private static SetOffsetsRequest pinned(SetOffsetsRequest request, List<OffsetResetResult> moves) {
        var pinned = request.toBuilder().clearOffsets();
        var rest = new ArrayDeque<>(moves);
        for (var reset : request.getOffsetsList()) {
            OffsetResetResult move;
            do {
                move = rest.remove();
                var one = pinned.addOffsetsBuilder().mergeFrom(reset).setPartition(move.getPartition());
                if (!reset.getPosition().hasEarliest()) {
                    one.getPositionBuilder().setOffset(move.getNewOffset());
                }
            } while (!reset.hasPartition() && !rest.isEmpty() && follows(rest.element(), move));
        }
        return pinned.build();
    }

    private static boolean follows(OffsetResetResult next, OffsetResetResult move) {
        return next.getTopic().equals(move.getTopic()) && next.getPartition() == move.getPartition() + 1;
    }

    /// Offsets are counted, so compaction and transactions leave fewer records.
    private static void sayEffects(String group, List<OffsetResetResult> moves, Draft<?> plan) {
        var starts = describe(group, plan).getOffsetsList().stream()
                .collect(Collectors.toMap(
                        one -> one.getTopic() + "-" + one.getPartition(), GroupOffset::getLogStartOffset, Math::max));
        long skipped = 0;
        long repeated = 0;
        for (var move : moves) {
            if (move.hasOldOffset()) {
                var gaps = PartitionGaps.of(plan.image(), move.getTopic(), move.getPartition());
                long start = starts.getOrDefault(move.getTopic() + "-" + move.getPartition(), 0L);
                skipped += gaps.between(Math.max(start, move.getOldOffset()), move.getNewOffset());
                repeated += gaps.between(move.getNewOffset(), move.getOldOffset());
            }
        }
        var skips = skipped == 0 ? "" : "The group skips " + count(skipped, "record") + " that it has not read.";
        plan.loses("records", skipped, skips, "The number has grown since the last plan.");
        if (repeated > 0) {
            plan.warn("The group reads " + count(repeated, "record") + " again.");
        }
        if (!moves.stream().allMatch(OffsetResetResult::hasOldOffset)) {
            plan.say("Where the group has no offset yet, it starts at the new one and reads no earlier record.");
        }
    }

    private static DescribeGroupResponse describe(String group, Draft<?> plan) {
        var request = DescribeGroupRequest.newBuilder().setGroupId(group).build();
        return plan.tryCall(GroupsServiceGrpc.getDescribeGroupMethod(), request)
                .orElse(DescribeGroupResponse.getDefaultInstance());
    }

    private static void delete(DeleteGroupRequest request, Draft<DeleteGroupResponse> plan) {
        plan.check();
        var group = describe(request.getGroupId(), plan);
        plan.loses("The group and all its offsets are deleted. Consumers that rejoin start as configured"
                + " (auto.offset.reset): they read all stored records again, or skip the unread ones.");
        plan.say("No record is deleted.");
        if (group.hasLag()) {
            plan.aside("The group has " + count(group.getLag().getRecords(), "unread record") + ".");
        }
        plan.table(
                "Offsets",
                List.of("Partition", "Offset"),
                group.getOffsetsList().stream()
                        .map(one -> List.of(
                                one.getTopic() + "-" + one.getPartition(),
                                number(one.getCommitted().getNextOffset())))
                        .toList());
        plan.reports(_ -> request.getGroupId() + " is deleted.");
    }
}
