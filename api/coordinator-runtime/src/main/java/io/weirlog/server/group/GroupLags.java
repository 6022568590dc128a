package io.weirlog.server.group;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Positions;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.partition.RecordCodec;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.GroupLag;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.StartPosition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Adds each partition's start offset, end offset and lag to a group's committed offsets.
public final class GroupLags {
    private final LogEnds ends;
    private final InstantSource clock;

    public GroupLags(LogEnds ends, InstantSource clock) {
        this.ends = ends;
        this.clock = clock;
    }

    public CompletableFuture<DescribeGroupResponse> added(DescribeGroupResponse group) {
        List<ListOffsetsPartition> queries = new ArrayList<>();
        for (var offset : group.getOffsetsList()) {
            if (!offset.getTopic().isEmpty()) {
                queries.add(query(offset, Positions.EARLIEST));
                queries.add(query(offset, Positions.LATEST));
                queries.add(query(offset, next(offset)).toBuilder()
                        .setCountRecords(true)
                        .build());
            }
        }
        return ends.list(queries).thenApply(listed -> with(group, listed));
    }

    /// Returns the group's next read position. Without a commit, the log's start is assumed.
    private static StartPosition next(GroupOffset offset) {
        return offset.hasCommitted() ? NegativeOffsets.position(offset.getCommitted()) : Positions.EARLIEST;
    }

    private static ListOffsetsPartition query(GroupOffset offset, StartPosition position) {
        return Positions.query(offset.getTopic(), offset.getTopicId(), offset.getPartition(), position);
    }

    private DescribeGroupResponse with(DescribeGroupResponse group, List<ListedOffset> listed) {
        var nowMillis = clock.millis();
        var answer = group.toBuilder().clearOffsets();
        var next = listed.iterator();
        for (var offset : group.getOffsetsList()) {
            answer.addOffsets(offset.getTopic().isEmpty() ? offset : with(offset, next, nowMillis));
        }
        sum(answer.getOffsetsList()).ifPresent(answer::setLag);
        return answer.build();
    }

    /// Returns the total lag in records and the highest age, or empty if no partition's lag is known.
    private static Optional<GroupLag> sum(List<GroupOffset> offsets) {
        var known = offsets.stream().filter(GroupOffset::hasLagRecords).toList();
        return known.stream()
                .map(GroupOffset::getLagAge)
                .max(Durations.comparator())
                .map(age -> GroupLag.newBuilder()
                        .setRecords(known.stream()
                                .mapToLong(GroupOffset::getLagRecords)
                                .sum())
                        .setAge(age)
                        .build());
    }

    /// @param listed yields this partition's earliest, latest and next offsets, in that order
    private static GroupOffset with(GroupOffset offset, Iterator<ListedOffset> listed, long nowMillis) {
        var earliest = listed.next();
        var latest = listed.next();
        var at = listed.next();
        var answer = offset.toBuilder();
        if (offset.hasCommitted()) {
            NegativeOffsets.resolved(offset.getCommitted(), earliest, latest)
                    .ifPresentOrElse(answer::setCommitted, answer::clearCommitted);
        }
        if (earliest.hasOffset()) {
            answer.setLogStartOffset(earliest.getOffset());
        }
        if (latest.hasOffset()) {
            answer.setHighWatermark(latest.getOffset());
            var next = answer.hasCommitted() ? answer.getCommitted().getNextOffset() : earliest.getOffset();
            var lag = Math.max(0, latest.getOffset() - Math.max(next, earliest.getOffset()));
            if (at.hasUnreadRecords()) {
                lag = Math.min(lag, at.getUnreadRecords());
            }
            answer.setLagRecords(lag);
            // If the committed offset was deleted, the age is that of the first remaining record.
            var unread = next < earliest.getOffset() ? earliest : at;
            if (lag == 0) {
                answer.setLagAge(Duration.getDefaultInstance());
            } else if (unread.hasTimestamp()) {
                answer.setLagAge(
                        ProtoTimes.duration(Math.max(0, nowMillis - RecordCodec.millis(unread.getTimestamp()))));
            }
        }
        return answer.build();
    }

    long nowMillis() {
        return clock.millis();
    }

    /// Leaves out the offsets in topics that a mirror has closed, where a lag is no problem.
    public static DescribeGroupResponse withoutClosedTopics(DescribeGroupResponse group, MetadataImage image) {
        return group.toBuilder()
                .clearOffsets()
                .addAllOffsets(group.getOffsetsList().stream()
                        .filter(offset -> !RestoredTopics.areClosedByMirror(image, List.of(offset.getTopic())))
                        .toList())
                .build();
    }
}
