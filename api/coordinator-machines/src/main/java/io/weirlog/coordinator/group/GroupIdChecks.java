package io.weirlog.coordinator.group;

import java.util.Optional;
import java.util.function.Predicate;

/// Validates the group id of a request.
///
/// Kafka accepts any id, and the empty one for offsets and descriptions: consumers before 2.2 use it by default. gRPC
/// creates groups only under plain ids, but serves every group that exists.
final class GroupIdChecks {
    private final Predicate<GroupId> exists;

    GroupIdChecks(Predicate<GroupId> exists) {
        this.exists = exists;
    }

    /// @param records the number of records that the request may write at once, each with the id
    /// @param mayBeEmpty whether Kafka accepts the empty id in this request
    private record Use(GroupId group, int records, boolean mayBeEmpty) {
        static Optional<Use> of(GroupId group, int records, boolean mayBeEmpty) {
            return Optional.of(new Use(group, records, mayBeEmpty));
        }
    }

    Optional<GroupReply.Refused> problem(GroupRequest request, Caller caller) {
        return use(request)
                .flatMap(use -> problem(use, caller))
                .map(problem -> RequestChecks.refused(GroupError.INVALID_GROUP, problem))
                .or(() -> use(request)
                        .map(Use::group)
                        .filter(id -> !caller.mayCreate() && !exists.test(id))
                        .map(Offsets::unknownGroup));
    }

    private Optional<String> problem(Use use, Caller caller) {
        var id = use.group().value();
        if (id.length() > GroupConfig.ID_CHARS_MAX && use.records() > repetitionsMax(use.group())) {
            return Optional.of("a request under a group id of %d characters may name at most %d partitions"
                    .formatted(id.length(), repetitionsMax(use.group())));
        }
        if (caller.isKafka()) {
            return id.isEmpty() && !use.mayBeEmpty() ? Optional.of("the group id must not be empty") : Optional.empty();
        }
        return RequestChecks.idProblem("group id", id).filter(_ -> !exists.test(use.group()));
    }

    /// How many records with this id one decision may write.
    static int repetitionsMax(GroupId group) {
        return (int)
                (GroupConfig.REPEATED_ID_CHARS_MAX / Math.max(1, group.value().length()));
    }

    static Optional<GroupId> group(GroupRequest request) {
        return use(request).map(Use::group);
    }

    private static Optional<Use> use(GroupRequest request) {
        return switch (request) { // No default: a new request must not compile until it is checked.
            case GroupRequest.Join join -> Use.of(join.group(), 1, false);
            case GroupRequest.Heartbeat heartbeat -> Use.of(heartbeat.group(), 1, false);
            case GroupRequest.Leave leave -> Use.of(leave.group(), 1, false);
            case GroupRequest.Disconnected closed -> Use.of(closed.group(), 0, false);
            case GroupRequest.RemoveInstance remove -> Use.of(remove.group(), 1, false);
            case GroupRequest.CommitOffsets commit ->
                Use.of(
                        commit.group(),
                        commit.offsets().size(),
                        commit.transaction().isEmpty());
            case GroupRequest.Classic(ClassicRequest.Commit commit) ->
                Use.of(
                        commit.group(),
                        commit.offsets().size(),
                        commit.transaction().isEmpty());
            case GroupRequest.Classic(var classic) -> Use.of(classic.group(), 1, false);
            case GroupRequest.SetOffsets set ->
                Use.of(set.group(), set.offsets().size(), true);
            case GroupRequest.DeleteOffsets delete -> Use.of(delete.group(), 1, false);
            case GroupRequest.FetchOffsets fetch -> Use.of(fetch.group(), 0, true);
            case GroupRequest.DescribeGroup(var group) -> Use.of(group, 0, true);
            case GroupRequest.DeleteGroup(var group, var _) -> Use.of(group, 1, true);
            case GroupRequest.ListGroups _, GroupRequest.EndTransaction _, GroupRequest.From _ -> Optional.empty();
        };
    }
}
