package io.weirlog.server.group;

import io.weirlog.common.Futures;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.partition.OpenTransactions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The groups that this broker coordinates, for callers in this process whose clients find coordinators themselves.
/// Nothing goes to other brokers, and nothing is checked but what the groups' machine checks: offsets beyond the end of
/// a log are taken.
public final class LocalGroups {
    private final Coordinators<GroupRequest, GroupReply> coordinators;
    private final Supplier<CompletableFuture<Optional<String>>> topicCreation;
    private final TransactionConfirmations confirmations;

    /// @param topicCreation one attempt to make the groups' topic
    public LocalGroups(
            Coordinators<GroupRequest, GroupReply> coordinators,
            Supplier<CompletableFuture<Optional<String>>> topicCreation,
            TransactionConfirmations confirmations) {
        this.coordinators = coordinators;
        this.topicCreation = topicCreation;
        this.confirmations = confirmations;
    }

    /// Makes the topic that keeps the groups: until it is there, no group has a coordinator. Completes with nothing
    /// once clients can be told of coordinators, or else with why they cannot yet. Fails as
    /// [io.weirlog.metadata.MetadataClient#propose].
    public CompletableFuture<Optional<String>> makeTopic() {
        return topicCreation.get();
    }

    /// Confirms that a transaction is open, before offsets of the group are committed with it: the confirmation has its
    /// number. See [OpenTransactions#confirm].
    ///
    /// @param joins whether that makes the group's offsets a part of the transaction; else they must be one already
    public CompletableFuture<OpenTransactions.Confirmation> confirm(
            String transactionalId, long producerId, short epoch, GroupId group, boolean joins) {
        return confirmations.confirm(transactionalId, producerId, epoch, group, joins);
    }

    /// Asks the group's coordinator, if that is here. A refusal is a reply too, also while the coordinator loads.
    ///
    /// The answer comes in the coordinator's turn, which must not be held up. It may take as long as replicas are
    /// missing, so whoever waits needs a deadline.
    public CompletableFuture<Answer<GroupReply>> ask(GroupRequest request) {
        return switch (request.bare()) { // No default: a new request must not compile until it has its way.
            case GroupRequest.From _ -> throw new IllegalStateException("a bare request has no sender");
            case GroupRequest.ListGroups list -> list(list);
            case GroupRequest.Join join -> ask(join.group(), request);
            case GroupRequest.Heartbeat heartbeat -> ask(heartbeat.group(), request);
            case GroupRequest.Leave leave -> ask(leave.group(), request);
            case GroupRequest.RemoveInstance remove -> ask(remove.group(), request);
            case GroupRequest.CommitOffsets commit -> ask(commit.group(), request);
            case GroupRequest.FetchOffsets fetch -> ask(fetch.group(), request);
            case GroupRequest.Classic classic -> ask(classic.request().group(), request);
            case GroupRequest.DescribeGroup describe -> ask(describe.group(), request);
            case GroupRequest.DeleteGroup delete -> ask(delete.group(), request);
            case GroupRequest.DeleteOffsets delete -> ask(delete.group(), request);
            case GroupRequest.SetOffsets set -> ask(set.group(), request);
            // It is for a partition, not for a group: see `GroupServices.endOffsets`.
            case GroupRequest.EndTransaction _ -> CompletableFuture.completedFuture(new Answer.NotCoordinator<>());
        };
    }

    private CompletableFuture<Answer<GroupReply>> ask(GroupId group, GroupRequest request) {
        return coordinators.ask(group.value(), request);
    }

    /// Of all partitions that this broker coordinates. A listing that lacks some of them would look complete, so one
    /// that refuses answers for all.
    private CompletableFuture<Answer<GroupReply>> list(GroupRequest.ListGroups request) {
        // Each coordinator lists no more than that, so beyond it groups of some would be missing in between.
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
