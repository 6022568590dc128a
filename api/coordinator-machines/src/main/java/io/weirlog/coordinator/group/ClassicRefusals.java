package io.weirlog.coordinator.group;

import io.weirlog.coordinator.assignment.MemberId;

/// Builds the refusals for members of classic groups.
final class ClassicRefusals {
    private ClassicRefusals() {}

    static GroupReply.Refused unknownMember(GroupId group, String member) {
        return RequestChecks.refused(
                GroupError.UNKNOWN_MEMBER,
                "group '%s' has no member '%s': it left or was removed; join again without an id"
                        .formatted(group, member));
    }

    static GroupReply.Refused onlyMembers(GroupId group) {
        return RequestChecks.refused(
                GroupError.UNKNOWN_MEMBER, "group '%s' has members: only they commit for it".formatted(group));
    }

    static GroupReply.Refused fenced(GroupId group) {
        return RequestChecks.refused(
                GroupError.FENCED_MEMBER,
                "another process has joined group '%s' under the same instance id: stop this one".formatted(group));
    }

    static GroupReply.Refused oldGeneration(GroupId group, int present, int named) {
        return RequestChecks.refused(
                GroupError.STALE_MEMBER_EPOCH,
                "group '%s' is in generation %d, not %d: join again".formatted(group, present, named));
    }

    static GroupReply.Refused rebalancing(GroupId group) {
        return RequestChecks.refused(GroupError.REBALANCING, "group '%s' rebalances: join again".formatted(group));
    }

    static GroupReply.Refused askedAgain(MemberId member) {
        return RequestChecks.refused(GroupError.REBALANCING, "member '%s' has sent a newer request".formatted(member));
    }

    static GroupReply.Refused noCommonProtocol(GroupId group) {
        return RequestChecks.refused(
                GroupError.INCONSISTENT_PROTOCOL,
                "members of group '%s' have another protocol type, or none of these protocols is known to all of them"
                        .formatted(group));
    }

    static GroupReply.Refused otherKind(GroupId group) {
        return RequestChecks.refused(
                GroupError.INCONSISTENT_PROTOCOL,
                "group '%s' has members that speak another protocol: stop them first, or choose another group id"
                        .formatted(group));
    }

    static GroupReply.Refused idInUse(MemberId member) {
        return RequestChecks.invalid("member id '%s' is in use: generate another".formatted(member));
    }

    static GroupReply.Refused full(GroupId group) {
        return RequestChecks.refused(
                GroupError.LIMIT_REACHED, "group '%s' takes no more members: stop some first".formatted(group));
    }

    /// Appends the client's reason, if any, to the cause of a rebalance. A long reason is truncated.
    static String because(String what, String said) {
        return said.isEmpty()
                ? what
                : what + ": " + said.substring(0, Math.min(said.length(), GroupConfig.REASON_CHARS_MAX));
    }
}
