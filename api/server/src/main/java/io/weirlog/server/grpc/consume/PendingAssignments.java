package io.weirlog.server.grpc.consume;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.Uuids;
import io.weirlog.server.group.GroupPort;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The partitions that are assigned to a member but not read yet. Used on the stream's sequential executor only.
///
/// ```
/// given --committed offset, or the stream's start--> found --start committed--> read
///   ^                                              |
///   +---------- not known now, or refused ---------+
/// ```
/// A start such as the log's end is committed before anything is read. Otherwise the next owner would look it up again
/// and skip the records written meanwhile. A partition that is revoked on the way is forgotten, because another member
/// may read it already.
final class PendingAssignments {
    /// The number of partitions per lookup. A group may have more partitions than one request may name.
    static final int PARTITIONS_AT_ONCE = 1_000;

    static final long RETRY_MILLIS = 200;

    private final GroupPort port;
    private final GroupMembership.Stream stream;
    private final long callMillisMax;
    /// The current lookup's number for each partition. Results of other lookups are ignored.
    private final Map<TopicPartition, Long> underWay = new HashMap<>();

    private long lookups;

    /// The identity used to fetch and commit offsets.
    record Member(String group, String id, int epoch) {}

    /// A partition that can be read.
    ///
    /// @param assignment its number in the stream
    /// @param toCommit the start offset, if it must be committed before reading
    record Found(int assignment, TopicPartition partition, OptionalLong toCommit) {}

    PendingAssignments(GroupPort port, GroupMembership.Stream stream, long callMillisMax) {
        this.port = port;
        this.stream = stream;
        this.callMillisMax = callMillisMax;
    }

    /// Drops the pending partitions that are no longer assigned to the member.
    void keep(Set<TopicPartition> assigned) {
        underWay.keySet().retainAll(assigned);
    }

    /// Starts lookups for the partitions that are not already pending.
    void begin(Collection<TopicPartition> partitions, Member member) {
        var added = new ArrayList<TopicPartition>();
        for (var partition : new TreeSet<>(partitions)) {
            if (!underWay.containsKey(partition)) {
                added.add(partition);
            }
        }
        for (int from = 0; from < added.size(); from += PARTITIONS_AT_ONCE) {
            lookUp(added.subList(from, Math.min(added.size(), from + PARTITIONS_AT_ONCE)), member);
        }
    }

    private void lookUp(List<TopicPartition> partitions, Member member) {
        var lookup = ++lookups;
        partitions.forEach(partition -> underWay.put(partition, lookup));
        var request = FetchOffsetsRequest.newBuilder()
                .setGroupId(member.group())
                .setMemberId(member.id())
                .setMemberEpoch(member.epoch())
                .addAllPartitions(messages(partitions));
        var _ = port.offsets(request.build(), callMillisMax)
                .whenComplete((response, failure) -> stream.execute(() -> {
                    if (failure == null) {
                        find(lookup, committed(response.getOffsetsList()), member);
                    } else {
                        // Retry after any failure: the heartbeat detects a lost membership.
                        again(lookup, member);
                    }
                }));
    }

    static List<TopicPartitions> messages(Collection<TopicPartition> partitions) {
        Map<TopicId, TopicPartitions.Builder> topics = new TreeMap<>();
        for (var partition : new TreeSet<>(partitions)) {
            topics.computeIfAbsent(
                            partition.topicId(),
                            id -> TopicPartitions.newBuilder().setTopicId(Uuids.bytes(id)))
                    .addPartitions(partition.partition());
        }
        return topics.values().stream().map(TopicPartitions.Builder::build).toList();
    }

    private static Map<TopicPartition, CommittedOffset> committed(List<CommittedOffset> offsets) {
        Map<TopicPartition, CommittedOffset> committed = new HashMap<>();
        offsets.forEach(offset -> committed.put(
                new TopicPartition(TopicId.fromBytes(offset.getTopicId().toByteArray()), offset.getPartition()),
                offset));
        return committed;
    }

    private void find(long lookup, Map<TopicPartition, CommittedOffset> committed, Member member) {
        var _ = stream.find(of(lookup), committed)
                .thenAccept(found -> stream.execute(() -> {
                    var starts = found.stream()
                            .filter(one -> one.toCommit().isPresent() && isOf(lookup, one.partition()))
                            .toList();
                    if (starts.isEmpty()) {
                        end(lookup, found, Set.of(), member);
                    } else {
                        commit(lookup, found, starts, member);
                    }
                }));
    }

    private void commit(long lookup, List<Found> found, List<Found> starts, Member member) {
        var request = CommitOffsetsRequest.newBuilder()
                .setGroupId(member.group())
                .setMemberId(member.id())
                .setMemberEpoch(member.epoch());
        starts.forEach(one -> request.addOffsets(OffsetCommit.newBuilder()
                .setTopicId(Uuids.bytes(one.partition().topicId()))
                .setPartition(one.partition().partition())
                .setNextOffset(one.toCommit().orElseThrow())));
        var _ = port.commit(request.build(), callMillisMax)
                .whenComplete((response, failure) ->
                        stream.execute(() -> end(lookup, found, unstored(starts, response, failure), member)));
    }

    /// Returns the partitions whose start offset failed to commit and should be retried.
    private static Set<TopicPartition> unstored(List<Found> starts, CommitOffsetsResponse response, Throwable failure) {
        Set<TopicPartition> unstored = new HashSet<>();
        for (int i = 0; i < starts.size(); i++) {
            // A start beyond the log's end is not retried: the read reports it to the client.
            if (failure != null
                    || (response.getResults(i).hasProblem()
                            && response.getResults(i).getProblem().getReason()
                                    != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE)) {
                unstored.add(starts.get(i).partition());
            }
        }
        return unstored;
    }

    /// Starts reading the partitions whose start is settled, and retries the lookup of the others.
    private void end(long lookup, List<Found> found, Set<TopicPartition> unstored, Member member) {
        Map<Integer, TopicPartition> begun = new TreeMap<>();
        for (var one : found) {
            if (isOf(lookup, one.partition()) && !unstored.contains(one.partition())) {
                underWay.remove(one.partition());
                begun.put(one.assignment(), one.partition());
            } else {
                stream.remove(one.assignment());
            }
        }
        if (!begun.isEmpty()) {
            stream.begin(begun, member.epoch());
        }
        again(lookup, member);
    }

    private void again(long lookup, Member member) {
        if (!of(lookup).isEmpty()) {
            CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> stream.execute(() -> {
                        var left = of(lookup);
                        if (!left.isEmpty()) {
                            lookUp(left, member);
                        }
                    }));
        }
    }

    private boolean isOf(long lookup, TopicPartition partition) {
        return underWay.getOrDefault(partition, 0L) == lookup;
    }

    private List<TopicPartition> of(long lookup) {
        return underWay.entrySet().stream()
                .filter(entry -> entry.getValue() == lookup)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
