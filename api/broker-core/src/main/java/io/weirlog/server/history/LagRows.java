package io.weirlog.server.history;

import com.google.protobuf.ByteString;
import io.weirlog.internal.v1.GroupLagRound;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.MeasuredGroup;
import java.util.Comparator;
import java.util.HashMap;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// The lag of each group in each topic, collected in one round. Beyond [#BYTES_MAX] the least urgent rows are dropped.
public final class LagRows {
    /// Groups without members come last: many are abandoned, and their lag grows for ever.
    public static final Comparator<MeasuredGroup> URGENT_FIRST = Comparator.comparing(
                    (MeasuredGroup row) -> row.getMembers() == 0)
            .thenComparingLong(row -> -row.getLagAge().getSeconds())
            .thenComparing(MeasuredGroup::getGroupId)
            .thenComparing(MeasuredGroup::getTopic);

    static final int BYTES_MAX = 1 << 20;

    private static final int ROW_OVERHEAD_BYTES = 128;

    private final NavigableMap<MeasuredGroup, ByteString> topicIds = new TreeMap<>(URGENT_FIRST);
    private long bytes;
    private boolean dropped;

    /// Adds up two lags of one group. The sum has the age and the topic of the older one.
    public static MeasuredGroup sum(MeasuredGroup one, MeasuredGroup other) {
        return (URGENT_FIRST.compare(one, other) <= 0 ? one : other)
                .toBuilder()
                        .setLagRecords(one.getLagRecords() + other.getLagRecords())
                        .build();
    }

    public void add(DescribeGroupResponse group) {
        var topics = new HashMap<ByteString, MeasuredGroup>();
        for (var offset : group.getOffsetsList()) {
            if (offset.hasLagRecords()) {
                var row = MeasuredGroup.newBuilder()
                        .setGroupId(group.getGroupId())
                        .setMembers(group.getMembersCount())
                        .setTopic(offset.getTopic())
                        .setLagRecords(offset.getLagRecords())
                        .setLagAge(offset.getLagAge());
                topics.merge(offset.getTopicId(), row.build(), LagRows::sum);
            }
        }
        topics.forEach((id, row) -> {
            topicIds.put(row, id);
            bytes += size(row);
        });
        while (bytes > BYTES_MAX) {
            bytes -= size(topicIds.pollLastEntry().getKey());
            dropped = true;
        }
    }

    /// Returns the rows of some groups, with which the next round begins.
    public LagRows of(Set<String> groups) {
        var kept = new LagRows();
        topicIds.forEach((row, id) -> {
            if (groups.contains(row.getGroupId())) {
                kept.topicIds.put(row, id);
                kept.bytes += size(row);
            }
        });
        return kept;
    }

    private static int size(MeasuredGroup row) {
        return ROW_OVERHEAD_BYTES + row.getSerializedSize();
    }

    /// Passes each row with its topic's id, the most urgent first.
    void forEach(BiConsumer<ByteString, MeasuredGroup> reader) {
        topicIds.forEach((row, id) -> reader.accept(id, row));
    }

    GroupLagRound message(boolean complete) {
        return GroupLagRound.newBuilder()
                .addAllRows(topicIds.keySet())
                .setComplete(complete && !dropped)
                .build();
    }
}
