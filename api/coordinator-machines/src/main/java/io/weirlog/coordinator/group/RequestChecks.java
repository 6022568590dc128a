package io.weirlog.coordinator.group;

import io.weirlog.common.SafeText;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.pattern.TopicPattern;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/// Validates client requests before they are processed. Kafka's clients may use any characters in their texts.
final class RequestChecks {
    private final GroupConfig config;

    RequestChecks(GroupConfig config) {
        this.config = config;
    }

    /// Validates the request independently of the group's state. [GroupIdChecks] validates the group id.
    Optional<GroupReply.Refused> problem(GroupRequest request, Caller caller) {
        return switch (request) { // No default: a new request must not compile until it is checked.
            case GroupRequest.Join(var _, var member, var metadata) ->
                first(member(member, caller), metadata(metadata, caller));
            case GroupRequest.Heartbeat heartbeat ->
                first(
                        member(heartbeat.member(), caller),
                        heartbeat.metadata().flatMap(metadata -> metadata(metadata, caller)));
            case GroupRequest.Leave leave -> member(leave.member(), caller);
            case GroupRequest.RemoveInstance(var _, var instance) -> id("instance id", instance.value());
            case GroupRequest.CommitOffsets commit ->
                caller.isKafka()
                        ? atMost(GroupConfig.OFFSETS_PER_REQUEST_MAX, "partitions", commit.offsets())
                        : commits(commit.offsets());
            case GroupRequest.SetOffsets set -> commits(set.offsets());
            case GroupRequest.DeleteOffsets delete -> partitions(delete.partitions());
            case GroupRequest.FetchOffsets fetch -> fetch.partitions().flatMap(RequestChecks::partitions);
            case GroupRequest.Classic(var classic) -> classic(classic);
            case GroupRequest.DescribeGroup _,
                    GroupRequest.Disconnected _,
                    GroupRequest.DeleteGroup _,
                    GroupRequest.ListGroups _,
                    GroupRequest.EndTransaction _,
                    GroupRequest.From _ -> Optional.empty();
        };
    }

    private Optional<GroupReply.Refused> classic(ClassicRequest request) {
        return switch (request) { // No default: a new request must not compile until it is checked.
            case ClassicRequest.Join(var _, var member, var _, var metadata, var _, var _) ->
                first(
                        instanceLength(metadata.instance()),
                        unknown(length("member id", member.value())),
                        metadata(metadata));
            case ClassicRequest.Sync sync -> names(sync.member());
            case ClassicRequest.Heartbeat heartbeat -> names(heartbeat.member());
            case ClassicRequest.Leave(var _, var leavers) -> atMost(config.membersMax(), "members", leavers);
            case ClassicRequest.Commit(var _, var by, var offsets, var _) ->
                first(
                        by.filter(member -> member.generation() >= 0).flatMap(RequestChecks::names),
                        atMost(GroupConfig.OFFSETS_PER_REQUEST_MAX, "partitions", offsets));
        };
    }

    /// A new coordinator takes returning classic members in without claiming memory, so their ids need a bound.
    private static Optional<GroupReply.Refused> names(ClassicRequest.Ref member) {
        return unknown(first(length("member id", member.member().value()), instanceLength(member.instance())));
    }

    private static Optional<GroupReply.Refused> unknown(Optional<GroupReply.Refused> impossibleId) {
        return impossibleId.map(problem -> refused(GroupError.UNKNOWN_MEMBER, problem.message()));
    }

    private static Optional<GroupReply.Refused> instanceLength(Optional<InstanceId> instance) {
        return instance.map(InstanceId::value).filter(id -> !id.isEmpty()).flatMap(id -> length("instance id", id));
    }

    /// The length is bounded for Kafka's clients too, because one batch may repeat the ids of all members.
    private static Optional<GroupReply.Refused> member(MemberId member, Caller caller) {
        return caller.isKafka() ? length("member id", member.value()) : id("member id", member.value());
    }

    private static Optional<GroupReply.Refused> length(String what, String id) {
        return !id.isEmpty() && id.length() <= GroupConfig.ID_CHARS_MAX
                ? Optional.empty()
                : Optional.of(invalid("the %s must have 1 to %d characters, not %d"
                        .formatted(what, GroupConfig.ID_CHARS_MAX, id.length())));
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
            return Optional.of("a %s must not contain control characters, nor begin or end with a space: %s"
                    .formatted(what, SafeText.quoted(id)));
        }
        return Optional.empty();
    }

    private static boolean isPrintable(int character) {
        return !Character.isISOControl(character)
                && Character.isDefined(character)
                && Character.getType(character) != Character.SURROGATE
                && Character.getType(character) != Character.FORMAT;
    }

    private Optional<GroupReply.Refused> metadata(MemberMetadata metadata, Caller caller) {
        return first(
                caller.isKafka() ? Optional.empty() : plainTexts(metadata),
                subscription(metadata.subscription(), caller),
                range(
                        "session timeout",
                        metadata.sessionMillis(),
                        config.sessionMillisMin(),
                        config.sessionMillisMax()),
                range("rebalance timeout", metadata.rebalanceMillis(), 1, config.rebalanceMillisMax()));
    }

    private static Optional<GroupReply.Refused> plainTexts(MemberMetadata metadata) {
        return first(
                metadata.instance().flatMap(instance -> id("instance id", instance.value())),
                label("client id", metadata.clientId()),
                label("rack", metadata.rack()),
                metadata.subscription().topics().stream()
                        .flatMap(topic -> idProblem("topic name", topic).stream())
                        .findFirst()
                        .map(problem -> refused(GroupError.INVALID_SUBSCRIPTION, problem)));
    }

    private static Optional<GroupReply.Refused> label(String what, String text) {
        return text.isEmpty() ? Optional.empty() : id(what, text);
    }

    private static Optional<GroupReply.Refused> range(String what, int millis, int min, int max) {
        return millis >= min && millis <= max
                ? Optional.empty()
                : Optional.of(invalid("the %s must be from %d to %d ms, not %d".formatted(what, min, max, millis)));
    }

    private static Optional<GroupReply.Refused> subscription(Subscription subscription, Caller caller) {
        if (subscription.topics().isEmpty() && subscription.pattern().isEmpty()) {
            return Optional.of(refused(
                    GroupError.INVALID_SUBSCRIPTION, "a member subscribes to topics, to a topic pattern, or to both"));
        }
        long bytes = subscription.bytes();
        if (bytes > GroupConfig.SUBSCRIPTION_BYTES_MAX) {
            // Kafka's only error about subscriptions would blame the pattern.
            return Optional.of(refused(
                    caller.isKafka() ? GroupError.INVALID_REQUEST : GroupError.INVALID_SUBSCRIPTION,
                    "a subscription has at most %d bytes, this one has %d"
                            .formatted(GroupConfig.SUBSCRIPTION_BYTES_MAX, bytes)));
        }
        return subscription
                .pattern()
                .flatMap(TopicPattern::problem)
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
