package io.weirlog.coordinator.group;

import io.weirlog.coordinator.assignment.MemberId;
import java.util.List;
import java.util.Optional;

/// Keeps the records of a classic group equal to its state, so that the next coordinator continues the group.
///
/// | The records show | The next coordinator |
/// |---|---|
/// | a stable group | continues its generation, with the same assignments |
/// | a rebalance, before or after the join phase | lets the stored members join again |
/// | no members, if they are too large or an older version wrote them | waits for them to return ([JoinPhase]) |
///
/// A member is stored from its first generation on, because it owns nothing before. All records of one change share a
/// batch with the group's generation. A record shares its metadata and its assignment with the member, so the member's
/// footprint covers both.
final class ClassicRecords {
    private final GroupStore store;

    ClassicRecords(GroupStore store) {
        this.store = store;
    }

    /// Stores the changes of the group, and ends their atomic part.
    void write(ClassicGroup group, Changes changes) {
        stored(group).ifPresent(stored -> {
            var members = group.members().those(ClassicMember::isIntroduced);
            long bytes = members.stream()
                    .mapToLong(member -> member.bytes() + Footprints.idExcess(group.id()))
                    .sum();
            if (!stored.meta().hasMembers() || group.isReturning() || bytes > GroupConfig.STORED_CLASSIC_BYTES_MAX) {
                remove(stored, changes);
            } else {
                update(stored, group, members, changes);
            }
        });
        endSilences(group, changes);
        for (var member : group.members().all()) {
            member.stepSilence(changes.now())
                    .filter(_ -> changes.storesSilences() && isStored(group.id(), member.id()))
                    .ifPresent(
                            overdue -> changes.put(new GroupRecord.SilenceChanged(group.id(), member.id(), overdue)));
        }
        changes.endPart();
    }

    /// A classic group that only expects a client may linger while members of the other protocol have its name.
    private Optional<Group> stored(ClassicGroup group) {
        return store.group(group.id()).filter(stored -> stored.members().isEmpty());
    }

    private boolean isStored(GroupId id, MemberId member) {
        return store.group(id)
                .filter(stored -> stored.classicMembers().containsKey(member))
                .isPresent();
    }

    /// Writes the records that differ from the group.
    private static void update(Group stored, ClassicGroup group, List<ClassicMember> members, Changes changes) {
        var id = group.id();
        for (var member : List.copyOf(stored.classicMembers().keySet())) {
            if (group.members().get(member).filter(ClassicMember::isIntroduced).isEmpty()) {
                remove(id, member, changes);
            }
        }
        members.stream()
                .map(member -> member.toRecord(id))
                .filter(record -> !record.equals(stored.classicMembers().get(record.member())))
                .forEach(changes::put);
        if (stored.classic().filter(group.toRecord()::equals).isEmpty()) {
            changes.put(group.toRecord());
        }
    }

    /// Removes the stored silences of the members that have been heard since.
    void endSilences(ClassicGroup group, Changes changes) {
        stored(group).ifPresent(stored -> {
            for (var id : List.copyOf(stored.silences().keySet())) {
                if (group.members().get(id).filter(ClassicMember::isOverdue).isEmpty()) {
                    changes.endSilence(group.id(), id);
                }
            }
        });
    }

    /// Removes the records of all classic members, within the current atomic part.
    static void remove(Group stored, Changes changes) {
        List.copyOf(stored.classicMembers().keySet()).forEach(member -> remove(stored.id(), member, changes));
        stored.classic().ifPresent(_ -> changes.put(new GroupRecord.ClassicRemoved(stored.id())));
    }

    private static void remove(GroupId id, MemberId member, Changes changes) {
        changes.endSilence(id, member);
        changes.put(new GroupRecord.ClassicMemberRemoved(id, member));
    }
}
