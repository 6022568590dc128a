package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Validates client requests before they are processed.
final class RequestChecks {
    private final GroupConfig config;

    RequestChecks(GroupConfig config) {
        this.config = config;
    }

    /// Validates the request independently of the group's state. [GroupIdChecks] validates the group id.
    Optional<GroupReply.Refused> problem(GroupRequest request) {
        return switch (request) { // No default: a new request must not compile until it is checked.
            case GroupRequest.Join(var _, var member, var metadata) ->
                first(id("member id", member.value()), metadata(metadata));
            case GroupRequest.Heartbeat heartbeat ->
                first(
                        id("member id", heartbeat.member().value()),
                        heartbeat.metadata().flatMap(this::metadata));
            case GroupRequest.Leave leave -> id("member id", leave.member().value());
            case GroupRequest.RemoveInstance(var _, var instance) -> id("instance id", instance.value());
            case GroupRequest.CommitOffsets commit -> commits(commit.offsets());
            case GroupRequest.SetOffsets set -> commits(set.offsets());
            case GroupRequest.DeleteOffsets delete -> partitions(delete.partitions());
            case GroupRequest.FetchOffsets fetch -> fetch.partitions().flatMap(RequestChecks::partitions);
            case GroupRequest.Classic(var classic) -> classic(classic);
            case GroupRequest.DescribeGroup _,
                    GroupRequest.DeleteGroup _,
                    GroupRequest.ListGroups _,
                    GroupRequest.EndTransaction _,
                    GroupRequest.From _ -> Optional.empty();
        };
    }

    private Optional<GroupReply.Refused> classic(ClassicRequest request) {
        return switch (request) { // No default: a new request must not compile until it is checked.
            case ClassicRequest.Join(var _, var member, var _, var metadata, var _, var _) ->
                first(names(Optional.of(member), metadata.instance()), metadata(metadata));
            case ClassicRequest.Sync sync -> names(sync.member());
            case ClassicRequest.Heartbeat heartbeat -> names(heartbeat.member());
            case ClassicRequest.Leave(var _, var leavers) -> atMost(config.membersMax(), "members", leavers);
            case ClassicRequest.Commit(var _, var by, var offsets, var _) ->
                first(
                        by.filter(member -> member.generation() >= 0).flatMap(RequestChecks::names),
                        atMost(GroupConfig.OFFSETS_PER_REQUEST_MAX, "partitions", offsets));
        };
    }

    private static Optional<GroupReply.Refused> names(ClassicRequest.Ref member) {
        return names(Optional.of(member.member()), member.instance());
    }

    /// Checks only the length, because Kafka clients may use any characters in their ids.
    private static Optional<GroupReply.Refused> names(Optional<MemberId> member, Optional<InstanceId> instance) {
        return Stream.concat(member.map(MemberId::value).stream(), instance.map(InstanceId::value).stream())
                        .allMatch(name -> !name.isEmpty() && name.length() <= GroupConfig.ID_CHARS_MAX)
                ? Optional.empty()
                : Optional.of(
                        invalid("a member or instance id has 1 to %d characters".formatted(GroupConfig.ID_CHARS_MAX)));
    }

    private static Optional<GroupReply.Refused> atMost(int max, String what, List<?> all) {
        return all.size() <= max
                ? Optional.empty()
                : Optional.of(invalid("a request may name at most %d %s, not %d".formatted(max, what, all.size())));
    }

    /// Accepts any rebalance timeout, because longer ones are capped at the configured maximum when they are used.
    private Optional<GroupReply.Refused> metadata(ClassicMetadata metadata) {
        if (metadata.bytes() > GroupConfig.CLASSIC_MEMBER_BYTES_MAX) {
            return Optional.of(refused(
                    GroupError.LIMIT_REACHED,
                    "a member's metadata may have at most %d bytes, not %d"
                            .formatted(GroupConfig.CLASSIC_MEMBER_BYTES_MAX, metadata.bytes())));
        }
        return range("session timeout", metadata.sessionMillis(), config.sessionMillisMin(), config.sessionMillisMax())
                .map(problem -> refused(GroupError.INVALID_SESSION_TIMEOUT, problem.message()));
    }

    /// Returns the length of a text in UTF-8, the encoding in which it is stored.
    static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static Optional<GroupReply.Refused> id(String what, String id) {
        return idProblem(what, id).map(RequestChecks::invalid);
    }

    static Optional<String> idProblem(String what, String id) {
        if (id.isEmpty()) {
            return Optional.of("the " + what + " must not be empty");
        }
        if (id.length() > GroupConfig.ID_CHARS_MAX) {
            return Optional.of("a %s has at most %d characters, this one has %d"
                    .formatted(what, GroupConfig.ID_CHARS_MAX, id.length()));
        }
        if (!id.codePoints().allMatch(RequestChecks::isPrintable) || !id.strip().equals(id)) {
            return Optional.of(
                    "a %s must not contain control characters, nor begin or end with a space".formatted(what));
        }
        return Optional.empty();
    }

    private static boolean isPrintable(int character) {
        return !Character.isISOControl(character)
                && Character.isDefined(character)
                && Character.getType(character) != Character.SURROGATE
                && Character.getType(character) != Character.FORMAT;
    }

    private Optional<GroupReply.Refused> metadata(MemberMetadata metadata) {
        return first(
                metadata.instance().flatMap(instance -> id("instance id", instance.value())),
                label("client id", metadata.clientId()),
                label("rack", metadata.rack()),
                subscription(metadata.subscription()),
                range(
                        "session timeout",
                        metadata.sessionMillis(),
                        config.sessionMillisMin(),
                        config.sessionMillisMax()),
                range("rebalance timeout", metadata.rebalanceMillis(), 1, config.rebalanceMillisMax()));
    }

    private static Optional<GroupReply.Refused> label(String what, String text) {
        return text.isEmpty() ? Optional.empty() : id(what, text);
    }

    private static Optional<GroupReply.Refused> range(String what, int millis, int min, int max) {
        return millis >= min && millis <= max
                ? Optional.empty()
                : Optional.of(invalid("the %s must be from %d to %d ms, not %d".formatted(what, min, max, millis)));
    }

    private static Optional<GroupReply.Refused> subscription(Subscription subscription) {
        var topics = subscription.topics();
        if (topics.isEmpty() && subscription.pattern().isEmpty()) {
            return Optional.of(refused(
                    GroupError.INVALID_SUBSCRIPTION, "a member subscribes to topics, to a topic pattern, or to both"));
        }
        if (topics.size() > GroupConfig.TOPICS_PER_SUBSCRIPTION_MAX) {
            return Optional.of(refused(
                    GroupError.INVALID_SUBSCRIPTION,
                    "a subscription names at most %d topics, this one %d: use a topic pattern"
                            .formatted(GroupConfig.TOPICS_PER_SUBSCRIPTION_MAX, topics.size())));
        }
        return topics.stream()
                .flatMap(topic -> idProblem("topic name", topic).stream())
                .findFirst()
                .or(() -> subscription
                        .pattern()
                        .flatMap(pattern -> TopicPattern.problem(pattern, GroupConfig.PATTERN_CHARS_MAX)))
                .map(problem -> refused(GroupError.INVALID_SUBSCRIPTION, problem));
    }

    private static Optional<GroupReply.Refused> commits(List<GroupRequest.OffsetCommit> offsets) {
        return partitions(
                offsets.stream().map(GroupRequest.OffsetCommit::partition).toList());
    }

    private static Optional<GroupReply.Refused> partitions(List<TopicPartition> partitions) {
        if (partitions.isEmpty() || partitions.size() > GroupConfig.OFFSETS_PER_REQUEST_MAX) {
            return Optional.of(invalid("a request may name 1 to %d partitions, not %d"
                    .formatted(GroupConfig.OFFSETS_PER_REQUEST_MAX, partitions.size())));
        }
        return new HashSet<>(partitions).size() == partitions.size()
                ? Optional.empty()
                : Optional.of(invalid("a partition is in the request twice"));
    }

    static GroupReply.Refused invalid(String message) {
        return refused(GroupError.INVALID_REQUEST, message);
    }

    static GroupReply.Refused refused(GroupError reason, String message) {
        return new GroupReply.Refused(reason, message);
    }

    static GroupReply.Refused limit(String what, int max) {
        return refused(GroupError.LIMIT_REACHED, "there can be at most %d %s: remove some first".formatted(max, what));
    }

    @SafeVarargs
    private static Optional<GroupReply.Refused> first(Optional<GroupReply.Refused>... problems) {
        for (var problem : problems) {
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }
}
