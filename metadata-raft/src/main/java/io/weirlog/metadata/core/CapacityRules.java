package io.weirlog.metadata.core;

import io.weirlog.common.ShellCommand;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuota;
import io.weirlog.metadata.access.CapacityQuotas;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Records and enforces the limits on partitions: capacity quotas, and the rooms of nodes. A lowered limit removes
/// nothing.
final class CapacityRules {
    private CapacityRules() {}

    static Decision register(MetadataState state, MetadataCommand.RegisterRoom command) {
        var node = command.node();
        if (!state.isRegistered(node)) {
            return Decision.reject(RejectReason.BROKER_NOT_FOUND, "there is no node " + node);
        }
        if (!command.room().isValid()) {
            return Decision.reject(RejectReason.INVALID_BROKER, "node %s has an invalid room".formatted(node));
        }
        var reply = new MetadataReply.Done(state.index());
        return command.room().equals(state.rooms().get(node))
                ? new Decision(List.of(), reply)
                : new Decision(List.of(new MetadataEvent.RoomRegistered(node, command.room())), reply);
    }

    /// Returns the decision, unless a node cannot hold its result. A retry of a refused request is decided anew.
    static Decision withinRoom(MetadataState state, Decision decision) {
        return state.room()
                .refusal(decision.events())
                .map(refusal -> new Decision(List.of(), refusal, true))
                .orElse(decision);
    }

    static List<AccessEvent> alter(
            CapacityQuotas quotas, AccessRequest.AlterCapacityQuota request, CommandProblems problems) {
        var subject = request.subject();
        problems(request).forEach(problem -> problems.add(RejectReason.INVALID_QUOTA, "%s", problem));
        var before = quotas.of(subject);
        var limits = new TreeMap<>(before.map(CapacityQuota::limits).orElse(Map.of()));
        limits.keySet().removeAll(request.delete());
        limits.putAll(request.set());
        if (limits.isEmpty()) {
            return before.isEmpty() ? List.of() : List.of(new AccessEvent.CapacityQuotaDeleted(subject));
        }
        if (before.isEmpty()) {
            checkRoom(quotas, subject, problems);
        }
        var after = new CapacityQuota(subject, limits, request.owner().or(() -> before.flatMap(CapacityQuota::owner)));
        return before.equals(Optional.of(after)) ? List.of() : List.of(new AccessEvent.CapacityQuotaChanged(after));
    }

    private static void checkRoom(CapacityQuotas quotas, CapacitySubject subject, CommandProblems problems) {
        if (quotas.all().size() >= MetadataLimits.CAPACITY_QUOTAS_MAX) {
            problems.add(
                    RejectReason.LIMIT_EXCEEDED,
                    "a cluster can have at most %s capacity quotas",
                    MetadataLimits.CAPACITY_QUOTAS_MAX);
        } else if (subject instanceof CapacitySubject.Topics
                && quotas.prefixCount() >= MetadataLimits.QUOTA_PREFIXES_MAX) {
            problems.add(
                    RejectReason.LIMIT_EXCEEDED,
                    "at most %s topic prefixes can have a quota",
                    MetadataLimits.QUOTA_PREFIXES_MAX);
        }
    }

    private static List<String> problems(AccessRequest.AlterCapacityQuota request) {
        var found = new ArrayList<String>();
        if (!limitsOnlySubjects(request)) {
            problem(request.subject()).ifPresent(found::add);
        }
        boolean ofTopics = request.subject() instanceof CapacitySubject.Topics;
        request.set().forEach((key, limit) -> {
            if (ofTopics == (key == CapacityKey.CONNECTIONS)) {
                found.add(key.text()
                        + (ofTopics ? " can be limited only for a user" : " can be limited only for topics"));
            } else if (limit <= 0) {
                found.add(key.text() + ": a limit is a number above 0");
            }
        });
        request.owner()
                .flatMap(owner -> ofTopics
                        ? AccessChecks.principalProblem(owner)
                        : Optional.of("only a quota for topics has an owner"))
                .ifPresent(found::add);
        return found;
    }

    static boolean concernsSchemas(AccessRequest.AlterCapacityQuota request) {
        return request.set().containsKey(CapacityKey.SCHEMA_BYTES)
                || request.delete().contains(CapacityKey.SCHEMA_BYTES);
    }

    /// Such a quota may have a prefix that no topic can have, such as `common/`.
    private static boolean limitsOnlySubjects(AccessRequest.AlterCapacityQuota request) {
        return concernsSchemas(request)
                && request.set().keySet().stream().allMatch(CapacityKey.SCHEMA_BYTES::equals)
                && request.subject() instanceof CapacitySubject.Topics(var prefix)
                && AccessChecks.maySuitSubjects(prefix);
    }

    private static Optional<String> problem(CapacitySubject subject) {
        return switch (subject) {
            case CapacitySubject.DefaultUser() -> Optional.empty();
            case CapacitySubject.User(var name) -> AccessChecks.principalProblem(name);
            // These prefixes are not valid topic names, but topic names can begin with them.
            case CapacitySubject.Topics(var prefix) when List.of("", ".", "..").contains(prefix) -> Optional.empty();
            case CapacitySubject.Topics(var prefix) ->
                TopicNames.problem(prefix).map(problem -> "no topic can have this prefix: " + problem);
        };
    }

    /// Adds a problem for each quota that has no room for `added` more partitions of the topic.
    ///
    /// A request with another problem is not checked. Programs that create their topics at each start must learn
    /// that the topic exists, and nothing else.
    static void checkPartitions(MetadataState state, String topic, int added, CommandProblems problems) {
        if (!problems.isEmpty()
                || !state.site().appliesQuotas()
                || (state.has(Feature.SCHEMAS) && topic.equals(ReservedTopics.SCHEMAS))) {
            return;
        }
        for (var limit : state.access().capacity().topicLimits(CapacityKey.PARTITIONS)) {
            if (!limit.topics().includes(topic)) {
                continue;
            }
            long used = state.topics().partitionCount(limit.topics());
            if (added > limit.max() - used) {
                problems.add(
                        RejectReason.QUOTA_FULL,
                        "the topics %s have %s of the %s partitions that their quota allows, which leaves no room for %s"
                                + " more: delete topics, or raise the quota with: %s",
                        limit.topics().pattern(),
                        used,
                        limit.max(),
                        added,
                        ShellCommand.format(
                                "weirlog quota set --topics=%s --partitions N",
                                limit.topics().pattern()));
            }
        }
    }
}
