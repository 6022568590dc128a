package io.weirlog.server.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupError;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// The simulator's way into a broker's group coordinators.
public final class CoordinatorPort {
    private final Coordinators<GroupRequest, GroupReply> coordinators;

    public CoordinatorPort(Coordinators<GroupRequest, GroupReply> coordinators) {
        this.coordinators = coordinators;
    }

    /// Where a group is kept; empty while there is no topic for groups.
    public static Optional<TopicPartition> partitionOf(String group, MetadataImage image) {
        return OffsetsTopic.in(image).map(topic -> OffsetsTopic.partitionOf(new GroupId(group), topic));
    }

    /// Commits an offset of a group without members.
    ///
    /// @return true once it is acknowledged; false if it was refused or nobody knows
    public CompletableFuture<Boolean> commit(
            TopicPartition coordinated, String group, TopicPartition partition, long nextOffset) {
        var commit = new GroupRequest.OffsetCommit(partition, nextOffset, OptionalInt.empty(), "");
        var request =
                new GroupRequest.CommitOffsets(new GroupId(group), Optional.empty(), List.of(commit), Optional.empty());
        return coordinators.ask(coordinated, request).thenApply(CoordinatorPort::isDone);
    }

    /// The same together with a transaction, which has been confirmed to be open.
    ///
    /// @param number which of the producer's transactions it is
    /// @return as above, for now
    public CompletableFuture<Boolean> commitWith(
            long producerId,
            int number,
            TopicPartition coordinated,
            String group,
            TopicPartition partition,
            long next) {
        var commit = new GroupRequest.OffsetCommit(partition, next, OptionalInt.empty(), "");
        var request = new GroupRequest.CommitOffsets(
                new GroupId(group),
                Optional.empty(),
                List.of(commit),
                Optional.empty(),
                Optional.of(new GroupRequest.Transaction(producerId, number)));
        return coordinators.ask(coordinated, request).thenApply(CoordinatorPort::isDone);
    }

    private static boolean isDone(Answer<GroupReply> answer) {
        return answer instanceof Answer.Given<GroupReply>(GroupReply.PartitionResults(var results))
                && results.getFirst().isEmpty();
    }

    /// What a group has committed.
    public sealed interface Committed {
        record At(OptionalLong nextOffset) implements Committed {}

        record Unknown(boolean loading) implements Committed {}
    }

    public CompletableFuture<Committed> fetch(TopicPartition coordinated, String group, TopicPartition partition) {
        return fetch(coordinated, group, partition, false);
    }

    /// @param stable whether to be told nothing while a transaction may change it
    public CompletableFuture<Committed> fetch(
            TopicPartition coordinated, String group, TopicPartition partition, boolean stable) {
        var request = new GroupRequest.FetchOffsets(
                new GroupId(group), Optional.empty(), Optional.of(List.of(partition)), stable);
        return coordinators.ask(coordinated, request).thenApply(answer -> committed(answer, partition));
    }

    private static Committed committed(Answer<GroupReply> answer, TopicPartition partition) {
        return switch (answer) {
            case Answer.Given<GroupReply>(GroupReply.Offsets(var offsets, var _)) -> {
                var found = offsets.get(partition);
                yield new Committed.At(found == null ? OptionalLong.empty() : OptionalLong.of(found.nextOffset()));
            }
            case Answer.Given<GroupReply>(GroupReply.Refused(var reason, var _))
            when reason == GroupError.UNKNOWN_GROUP -> new Committed.At(OptionalLong.empty());
            case Answer.Given<GroupReply>(GroupReply.Refused(var reason, var _)) ->
                new Committed.Unknown(reason == GroupError.COORDINATOR_LOADING);
            case Answer.Given<GroupReply> _, Answer.NotCoordinator<GroupReply> _ -> new Committed.Unknown(false);
        };
    }
}
