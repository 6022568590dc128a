package io.weirlog.coordinator.group;

import io.weirlog.common.Invariant;
import io.weirlog.coordinator.MemoryShares;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/// A group, apart from its members and offsets.
///
/// @param epoch the epoch of the newest target assignment, or a classic group's generation. It exceeds the epochs of
///     all former members, so that none repeats
/// @param emptySinceMillis when the last member went; empty while there are members, and if there never were any
/// @param metadataIndex the index of the metadata from which the target assignment was computed
/// @param requests the ids of the latest `SetOffsets` requests, oldest first, for deduplication
/// @param classicMembers of a classic group: how many were in this generation; 0 if that is not known
/// @param sessionMillisMax of a classic group: the longest session timeout of its members; 0 if not known
/// @param replacedMembers of a classic group: the last static members whose place another process took, oldest first
/// @param user is charged for the group's memory; empty text in records of older versions
public record GroupMeta(
        int epoch,
        OptionalLong emptySinceMillis,
        AssignorKind assignor,
        long metadataIndex,
        List<UUID> requests,
        int classicMembers,
        int sessionMillisMax,
        List<MemberId> replacedMembers,
        String user) {
    public GroupMeta {
        Invariant.check(epoch >= 0, "negative group epoch %s", epoch);
        Invariant.check(classicMembers >= 0, "%s members", classicMembers);
        Invariant.check(sessionMillisMax >= 0, "negative session timeout %s", sessionMillisMax);
        requests = List.copyOf(requests);
        replacedMembers = List.copyOf(replacedMembers);
    }

    static final GroupMeta NEW = of(MemoryShares.UNKNOWN_USER);

    /// Returns the initial state of a group that the user creates.
    static GroupMeta of(String user) {
        return new GroupMeta(0, OptionalLong.empty(), AssignorKind.STICKY, 0, List.of(), 0, 0, List.of(), user);
    }

    GroupMeta withUser(String other) {
        return new GroupMeta(
                epoch,
                emptySinceMillis,
                assignor,
                metadataIndex,
                requests,
                classicMembers,
                sessionMillisMax,
                replacedMembers,
                other);
    }

    /// Returns a copy for a new target assignment.
    GroupMeta inEpoch(int newEpoch, OptionalLong emptySince, AssignorKind newAssignor, long newMetadataIndex) {
        return new GroupMeta(newEpoch, emptySince, newAssignor, newMetadataIndex, requests, 0, 0, List.of(), user);
    }

    GroupMeta after(UUID request) {
        var all = new ArrayList<>(requests);
        all.add(request);
        var last = all.subList(Math.max(0, all.size() - GroupConfig.REQUESTS_REMEMBERED_MAX), all.size());
        return new GroupMeta(
                epoch,
                emptySinceMillis,
                assignor,
                metadataIndex,
                last,
                classicMembers,
                sessionMillisMax,
                replacedMembers,
                user);
    }

    GroupMeta withReplaced(MemberId member) {
        var all = new ArrayList<>(replacedMembers);
        all.add(member);
        var last = all.subList(Math.max(0, all.size() - GroupConfig.REPLACED_REMEMBERED_MAX), all.size());
        return new GroupMeta(
                epoch,
                emptySinceMillis,
                assignor,
                metadataIndex,
                requests,
                classicMembers,
                sessionMillisMax,
                last,
                user);
    }

    GroupMeta withSessionMillisMax(int millis) {
        return new GroupMeta(
                epoch,
                emptySinceMillis,
                assignor,
                metadataIndex,
                requests,
                classicMembers,
                millis,
                replacedMembers,
                user);
    }

    /// Returns a copy for a new generation of a classic group.
    ///
    /// @param emptySince empty if the generation has members
    /// @param sessionMillis the longest session timeout of the members
    GroupMeta inGeneration(int generation, OptionalLong emptySince, int members, int sessionMillis) {
        List<MemberId> replaced = members == 0 ? List.of() : replacedMembers;
        return new GroupMeta(
                generation, emptySince, assignor, metadataIndex, requests, members, sessionMillis, replaced, user);
    }

    /// Whether the group had members when this record was written. Classic members have no records of their own.
    boolean hasMembers() {
        return epoch > 0 && emptySinceMillis.isEmpty();
    }
}
