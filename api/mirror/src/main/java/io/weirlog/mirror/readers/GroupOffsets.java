package io.weirlog.mirror.readers;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.v1.CommitResult;
import io.weirlog.v1.CommittedOffset;
import io.weirlog.v1.DeleteOffsetsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.ListGroupsRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Changes the offsets that the standby's groups have in some topics. Its methods block.
///
/// It compares with the offsets that the standby really has. A cache would go stale after a restart, an expiry or a
/// commit of another process.
final class GroupOffsets {
    /// Offsets expire unless they are committed again.
    private static final Duration RENEWAL = Duration.ofHours(1);

    private static final int NAMED_MAX = 100;
    private static final int PAGE_SIZE = 5_000;
    private static final int DELETIONS_PER_REQUEST = 1_000;

    private final Site site;
    private final Map<ByteString, ReadTopic> topics = new HashMap<>();

    GroupOffsets(Site site, Collection<ReadTopic> topics) {
        this.site = site;
        topics.forEach(topic -> this.topics.put(topic.view().id(), topic));
    }

    /// Gives the groups the source's offsets, and deletes all others. From feature level 7 on, the standby removes the
    /// members of a group that gets offsets, and keeps the offsets of its own groups.
    ///
    /// @param wanted returns one of the source's groups, or a reader without positions
    /// @return the first of the groups that the standby has refused, each with the reason in parentheses
    List<String> follow(Set<String> groups, Function<String, CheckpointReader> wanted) {
        var members = members();
        return each(Sets.union(groups, members.keySet()), name -> {
            var reader = wanted.apply(name);
            boolean hasMembers = members.getOrDefault(name, 0) > 0;
            return hasMembers && reader.getPositionsCount() == 0
                    ? Optional.empty()
                    : ReadTopic.refusal(() -> replace(
                                    name, members.containsKey(name) ? fetch(name) : Map.of(), reader, hasMembers))
                            .map(why -> ServerProblems.shortened(name) + " (" + why + ")");
        });
    }

    private void replace(
            String group, Map<Place, CommittedOffset> present, CheckpointReader wanted, boolean hasMembers) {
        var positions = new LinkedHashMap<Place, CheckpointPosition>();
        if (wanted.getHasGivenWay()) {
            // The source's group reads from the start where it has no offset, but this one would follow its reset
            // policy.
            present.keySet().forEach(place -> positions.put(place, place.at(0).build()));
        }
        wanted.getPositionsList().forEach(one -> positions.put(Place.of(one), one));
        var surplus = new LinkedHashMap<>(present);
        long renewedMillis = Instant.now().minus(RENEWAL).toEpochMilli();
        var changed = new ArrayList<CheckpointPosition>();
        for (var position : positions.values()) {
            var known = surplus.remove(Place.of(position));
            if (known == null
                    || known.getNextOffset() != position.getOffset()
                    || !known.getNote().equals(position.getNote())
                    || known.hasLeaderEpoch()
                    || known.hasNegativeOffset()
                    || ProtoTimes.instant(known.getCommitTime()).toEpochMilli() < renewedMillis) {
                changed.add(position);
            }
        }
        // A commit takes the group from the standby's clients, which may have moved any offset.
        commit(group, hasMembers || !surplus.isEmpty() ? List.copyOf(positions.values()) : changed);
        // A group that was deleted to start again must not skip records here.
        Lists.partition(List.copyOf(surplus.keySet()), DELETIONS_PER_REQUEST).forEach(some -> delete(group, some));
    }

    /// Moves the offsets that lie outside the extents. A reset policy might skip records from there.
    ///
    /// @return sentences about the first groups that keep such an offset
    List<String> confine() {
        return each(members().keySet(), name -> {
            var outside = fetch(name).values().stream()
                    .filter(this::isOutside)
                    .map(one -> Place.of(one)
                            .at(one.getNextOffset())
                            .setNote(one.getNote())
                            .build())
                    .toList();
            return ReadTopic.refusal(() -> commit(name, outside))
                    .map(why -> "group '%s' has offsets outside its topics, and will follow its reset policy: %s"
                            .formatted(ServerProblems.shortened(name), why));
        });
    }

    private boolean isOutside(CommittedOffset offset) {
        return topic(offset.getTopicId()).clamp(offset.getPartition(), offset.getNextOffset())
                != offset.getNextOffset();
    }

    private static List<String> each(Set<String> groups, Function<String, Optional<String>> step) {
        return Site.concurrently(new TreeSet<>(groups), Site.DISTANT_CONCURRENCY, step).stream()
                .flatMap(Optional::stream)
                .limit(NAMED_MAX)
                .toList();
    }

    /// Returns the number of members for each of the standby's groups.
    private SortedMap<String, Integer> members() {
        var members = new TreeMap<String, Integer>();
        var request = ListGroupsRequest.newBuilder().setPageSize(PAGE_SIZE).setNewest(true);
        site.pages(GroupsServiceGrpc.getListGroupsMethod(), request.build(), page -> page.getProblemsList().stream())
                .flatMap(page -> page.getGroupsList().stream())
                .forEach(group -> members.put(group.getGroupId(), group.getMembers()));
        return members;
    }

    /// Leaves out the partitions that are newer than the extents. The coordinator's offset 0 there must stay.
    private Map<Place, CommittedOffset> fetch(String group) {
        var request = FetchOffsetsRequest.newBuilder().setGroupId(group).setAnyGroupId(true);
        var offsets = new LinkedHashMap<Place, CommittedOffset>();
        site
                .find(
                        GroupsServiceGrpc.getFetchOffsetsMethod(),
                        request.build(),
                        Set.of(ErrorReason.ERROR_REASON_UNKNOWN_GROUP))
                .stream()
                .flatMap(response -> response.getOffsetsList().stream())
                .filter(one -> topics.containsKey(one.getTopicId())
                        && topic(one.getTopicId()).hasPartition(one.getPartition()))
                .forEach(one -> offsets.put(Place.of(one), one));
        return offsets;
    }

    private void commit(String group, List<CheckpointPosition> positions) {
        var reader = CheckpointReader.newBuilder().setName(group).addAllPositions(positions);
        ReadTopic.restore(site, reader, topics).commit();
    }

    private void delete(String group, List<Place> places) {
        var request = DeleteOffsetsRequest.newBuilder().setGroupId(group);
        for (var place : places) {
            var topic = topic(place.topicId());
            request.addPartitionsBuilder()
                    .setTopic(topic.name())
                    .setTopicId(place.topicId())
                    .addPartitions(place.partition());
            topic.guard().ifPresent(mark -> request.putIfMirror(topic.name(), mark));
        }
        site.call(
                GroupsServiceGrpc.getDeleteOffsetsMethod(),
                request.build(),
                response -> response.getResultsList().stream().map(CommitResult::getProblem));
    }

    private ReadTopic topic(ByteString id) {
        return Objects.requireNonNull(topics.get(id));
    }
}
