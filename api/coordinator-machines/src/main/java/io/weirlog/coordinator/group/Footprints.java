package io.weirlog.coordinator.group;

import io.weirlog.coordinator.assignment.MemberId;

/// Estimates the heap that the parts of a group take, with the entries of the maps that hold them.
///
/// Every record repeats its group's id. Each part therefore also counts the excess of a very long id, so that the
/// records that rewrite or delete a group are as bounded as its state.
final class Footprints {
    /// The heap size of one partition in a member's target, and again in its assignment.
    static final long PARTITION_BYTES = 180;

    static final long ENDED_TRANSACTION_BYTES = 112;

    private static final long GROUP_BYTES = 900;
    private static final long MEMBER_BYTES = 1_000;
    private static final long OFFSET_BYTES = 280;
    /// The heap size of a pending offset in the worst case, in which it is the only offset of its transaction.
    private static final long PENDING_BYTES = 300;

    private static final long CLASSIC_GROUP_BYTES = 1_200;
    private static final long CLASSIC_MEMBER_BYTES = 900;
    /// The heap size of an object with its array or entry, such as a string in a list.
    private static final long ITEM_BYTES = 88;
    /// The keys of a member's three records and of its session each have a copy of its id.
    private static final int MEMBER_ID_COPIES = 4;

    private Footprints() {}

    static long group(GroupId id, GroupMeta meta) {
        long bytes = GROUP_BYTES + 2 * text(id.value()) + text(meta.user());
        bytes += meta.requests().size() * ITEM_BYTES;
        for (var member : meta.generations().keySet()) {
            bytes += ITEM_BYTES + text(member.value());
        }
        for (var member : meta.replacedMembers()) {
            bytes += ITEM_BYTES + text(member.value());
        }
        return bytes;
    }

    /// The heap size of a member without its partitions.
    static long member(GroupId group, MemberId id, MemberMetadata metadata) {
        long bytes = MEMBER_BYTES + MEMBER_ID_COPIES * (text(id.value()) + idExcess(group));
        bytes += text(metadata.clientId()) + text(metadata.rack());
        bytes += metadata.kafka()
                .map(kafka -> ITEM_BYTES + text(kafka.host()) + names(kafka.classicProtocols()))
                .orElse(0L);
        bytes += metadata.instance().map(instance -> text(instance.value())).orElse(0L);
        return bytes + subscription(metadata.subscription());
    }

    static long subscription(Subscription subscription) {
        return names(subscription.topics())
                + subscription.visibleMatches().map(Footprints::names).orElse(0L)
                + subscription.pattern().map(Footprints::text).orElse(0L);
    }

    static long assignment(CurrentAssignment current) {
        return (current.assigned().size() + current.revoking().size()) * PARTITION_BYTES;
    }

    static long offset(GroupId group, String note) {
        return OFFSET_BYTES + idExcess(group) + text(note);
    }

    /// A kept offset may be the only one of its group, whose id it then holds alone.
    static long kept(GroupId group, String note) {
        return OFFSET_BYTES + ITEM_BYTES + text(group.value()) + text(note);
    }

    static long pending(GroupId group, String note) {
        return PENDING_BYTES + offset(group, note);
    }

    /// The heap size of a classic group without its members.
    static long classicGroup(GroupId id) {
        return CLASSIC_GROUP_BYTES + 2 * text(id.value());
    }

    /// Returns the memory footprint of a member of a classic group and its records, without its assignment.
    static long classicMember(MemberId id, ClassicMetadata metadata) {
        long items = 2L * metadata.protocols().size() + metadata.topics().size();
        long instance = metadata.instance().map(name -> text(name.value())).orElse(0L);
        return CLASSIC_MEMBER_BYTES + text(id.value()) + instance + items * ITEM_BYTES + metadata.bytes();
    }

    /// The heap size of a pending member id.
    static long expectedMember(MemberId id) {
        return 2 * ITEM_BYTES + text(id.value());
    }

    private static long names(Iterable<String> names) {
        long bytes = 0;
        for (var name : names) {
            bytes += ITEM_BYTES + text(name);
        }
        return bytes;
    }

    static long idExcess(GroupId group) {
        return Math.max(0, group.value().length() - GroupConfig.ID_CHARS_MAX);
    }

    /// The JVM keeps one byte for each character if all are Latin-1, and otherwise two.
    private static long text(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) {
                return 2L * text.length();
            }
        }
        return text.length();
    }
}
