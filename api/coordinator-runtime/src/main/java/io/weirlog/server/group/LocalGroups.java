package io.weirlog.server.group;

import io.weirlog.common.Futures;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.CommittedOffset;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Positions;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.partition.OpenTransactions;
import io.weirlog.v1.ListOffsetsPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Gives access to the groups that this broker coordinates, for protocols whose clients find the coordinator
/// themselves. Requests are never forwarded. Only the group machine validates them, so offsets beyond the end of a log
/// are accepted.
public final class LocalGroups {
    private final Coordinators<GroupRequest, GroupReply> coordinators;
    private final Supplier<CompletableFuture<Optional<String>>> topicCreation;
    private final TransactionConfirmations confirmations;
    private final LogEnds ends;

    /// @param topicCreation makes one attempt to create the offsets topic
    public LocalGroups(
            Coordinators<GroupRequest, GroupReply> coordinators,
            Supplier<CompletableFuture<Optional<String>>> topicCreation,
            TransactionConfirmations confirmations,
            LogEnds ends) {
        this.coordinators = coordinators;
        this.topicCreation = topicCreation;
        this.confirmations = confirmations;
        this.ends = ends;
    }

    /// Replaces each offset that [stands for its log's start][CommittedOffset#isStart] with that start. A client that
    /// found offset 0 deleted would apply its reset policy, and might skip the whole log. The offset stays 0 if the
    /// partition's leader does not answer, because a refusal would stop the client's other partitions too.
    public CompletableFuture<Map<TopicPartition, CommittedOffset>> withLogStarts(
            Map<TopicPartition, CommittedOffset> offsets, MetadataImage image) {
        var asked = new ArrayList<TopicPartition>();
        var queries = new ArrayList<ListOffsetsPartition>();
        offsets.forEach((id, offset) -> image.topic(id.topicId())
                .filter(_ -> offset.isStart())
                .ifPresent(topic -> {
                    asked.add(id);
                    queries.add(Positions.query(
                            topic.name(), Uuids.bytes(topic.id().value()), id.partition(), Positions.EARLIEST));
                }));
        return ends.list(queries).thenApply(listed -> {
            var resolved = new TreeMap<>(offsets);
            for (int i = 0; i < asked.size(); i++) {
                long start = listed.get(i).getOffset();
                resolved.computeIfPresent(asked.get(i), (_, offset) -> offset.movedTo(start));
            }
            return resolved;
        });
    }

    /// See [IdleGaps].
    public CompletableFuture<Map<TopicPartition, CommittedOffset>> pastIdleGaps(
            Map<TopicPartition, CommittedOffset> offsets, MetadataImage image) {
        return new IdleGaps(ends, image).passed(offsets);
    }

    /// Creates the offsets topic, without which no group has a coordinator. Completes empty once clients can look up
    /// coordinators, otherwise with the reason why they cannot yet. Fails like
    /// [io.weirlog.metadata.MetadataClient#propose].
    public CompletableFuture<Optional<String>> makeTopic() {
        return topicCreation.get();
    }

    /// Confirms that a transaction is open, before the group's offsets are committed in it. The confirmation contains
    /// the transaction's number. See [OpenTransactions#confirm].
    ///
    /// @param joins whether to add the group's offsets to the transaction; if false, they must be in it already
    public CompletableFuture<OpenTransactions.Confirmation> confirm(
            String transactionalId, long producerId, short epoch, GroupId group, boolean joins) {
        return confirmations.confirm(transactionalId, producerId, epoch, group, joins);
    }

    /// Sends the request to the group's coordinator, if it runs on this broker. Refusals, including those of a loading
    /// coordinator, arrive as ordinary replies.
    ///
    /// The future completes in the coordinator's turn, so callbacks must not block. It may stay pending while
    /// replicas are missing, so callers need a deadline.
    public CompletableFuture<Answer<GroupReply>> ask(GroupRequest request) {
        return switch (request.bare()) { // No default: a new request type must be routed here.
            case GroupRequest.From _ -> throw new IllegalStateException("a bare request has no sender");
            case GroupRequest.ListGroups list -> list(list);
            case GroupRequest.Join join -> ask(join.group(), request);
            case GroupRequest.Heartbeat heartbeat -> ask(heartbeat.group(), request);
            case GroupRequest.Leave leave -> ask(leave.group(), request);
            case GroupRequest.Disconnected closed -> ask(closed.group(), request);
            case GroupRequest.RemoveInstance remove -> ask(remove.group(), request);
            case GroupRequest.CommitOffsets commit -> ask(commit.group(), request);
            case GroupRequest.FetchOffsets fetch -> ask(fetch.group(), request);
            case GroupRequest.Classic classic -> ask(classic.request().group(), request);
            case GroupRequest.DescribeGroup describe -> ask(describe.group(), request);
            case GroupRequest.DeleteGroup delete -> ask(delete.group(), request);
            case GroupRequest.DeleteOffsets delete -> ask(delete.group(), request);
            case GroupRequest.SetOffsets set -> ask(set.group(), request);
            // This request is for a partition, not for a group: see `TransactionEnds`.
            case GroupRequest.EndTransaction _ -> CompletableFuture.completedFuture(new Answer.NotCoordinator<>());
        };
    }

    private CompletableFuture<Answer<GroupReply>> ask(GroupId group, GroupRequest request) {
        return coordinators.ask(group.value(), request);
    }

    /// Lists the groups of all partitions that this broker coordinates. If one coordinator refuses, its refusal is the
    /// answer, because a partial list would look complete.
    private CompletableFuture<Answer<GroupReply>> list(GroupRequest.ListGroups request) {
        // Each coordinator lists at most this many groups, so a longer merged list could have gaps.
        var countMax = Math.clamp(request.countMax(), 0, GroupConfig.LISTED_GROUPS_MAX);
        var bounded = new GroupRequest.ListGroups(request.after(), countMax);
        var asked = coordinators.partitions().stream()
                .map(partition -> coordinators.ask(partition, bounded))
                .toList();
        return Futures.all(asked).thenApply(done -> merged(done, countMax));
    }

    private static Answer<GroupReply> merged(List<Answer<GroupReply>> answers, int countMax) {
        List<GroupReply.GroupSummary> groups = new ArrayList<>();
        for (var answer : answers) {
            if (answer instanceof Answer.Given<GroupReply>(GroupReply.Listed(var some))) {
                groups.addAll(some);
            } else {
                return answer;
            }
        }
        return new Answer.Given<>(new GroupReply.Listed(groups.stream()
                .sorted(Comparator.comparing(GroupReply.GroupSummary::group))
                .limit(countMax)
                .toList()));
    }
}
