package io.weirlog.coordinator.group;

import io.weirlog.coordinator.SiteView;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Keeps clients from moving the source's groups in a standby, and the mirror from deleting the standby's own (Y11).
///
/// A group is the source's if it has an offset in a copy, unless a client has begun it in this standby. That client's
/// group is stored as *own*, until the mirror commits for it or a client uses it in a primary.
final class StandbyGroups {
    private final GroupStore store;
    private final HeartbeatTracker heartbeats;
    private final ClassicGroups classic;
    private SiteView site = SiteView.PRIMARY;

    private enum Use {
        JOIN,
        MOVE,
        OTHER
    }

    StandbyGroups(GroupStore store, HeartbeatTracker heartbeats, ClassicGroups classic) {
        this.store = store;
        this.heartbeats = heartbeats;
        this.classic = classic;
    }

    void follow(SiteView now) {
        site = now;
    }

    /// Returns the answer to a request that must not reach its group.
    Optional<GroupReply> before(GroupRequest request, Changes changes) {
        var use = use(request);
        if (site.role() == SiteView.Role.PRIMARY || use == Use.OTHER) {
            return Optional.empty();
        }
        var group = GroupIdChecks.group(request).flatMap(store::group);
        if (changes.caller().isMirror()) {
            return group.flatMap(found -> beforeMirror(found, request, changes));
        }
        // The members of a site that is being demoted still commit, and then leave.
        boolean isRefused = switch (site.role()) {
            case PRIMARY -> false;
            case DEMOTING -> use == Use.JOIN;
            case DEMOTED -> true;
            case STANDBY -> group.filter(this::isOfSource).isPresent();
            // The promotion commits the last offsets, which a member would prevent.
            case PROMOTING -> use == Use.JOIN && group.filter(this::isOfSource).isPresent();
        };
        return isRefused
                ? Optional.of(RequestChecks.refused(GroupError.NOT_PRIMARY, "the group works only in the primary"))
                : Optional.empty();
    }

    /// The mirror removes the members of the source's groups. Any others have read here since before feature level 7.
    private boolean isOfSource(Group group) {
        return !group.meta().origin().isStandbysOwn()
                && group.members().isEmpty()
                && !classic.isLiving(group.id())
                && group.offsets().entrySet().stream()
                        .anyMatch(one -> !one.getValue().isStart()
                                && site.isCopy().test(one.getKey().topicId()));
    }

    private Optional<GroupReply> beforeMirror(Group group, GroupRequest request, Changes changes) {
        if (request instanceof GroupRequest.DeleteOffsets delete) {
            return Optional.<GroupReply>of(new GroupReply.PartitionResults(
                            Collections.nCopies(delete.partitions().size(), Optional.empty())))
                    .filter(_ -> group.meta().origin().isStandbysOwn());
        }
        if (group.members().isEmpty()) {
            classic.expel(group.id(), "the primary has a group of this name", changes);
        } else {
            heartbeats.fence(group.id(), List.copyOf(group.members().keySet()), changes);
        }
        mark(group.id(), false, changes);
        return Optional.empty();
    }

    /// Notes where a client has used the group.
    void after(GroupRequest request, Changes changes) {
        boolean isStandby = site.role() == SiteView.Role.STANDBY;
        if ((isStandby || site.role() == SiteView.Role.PRIMARY)
                && !changes.caller().isMirror()
                && use(request) != Use.OTHER) {
            GroupIdChecks.group(request).ifPresent(id -> mark(id, isStandby, changes));
        }
    }

    private void mark(GroupId id, boolean isOwn, Changes changes) {
        store.group(id)
                .map(Group::meta)
                .filter(meta -> meta.origin().isStandbysOwn() != isOwn)
                .ifPresent(meta -> changes.put(new GroupRecord.GroupChanged(
                        id, meta.withIndexes(meta.metadataIndex(), meta.origin().owned(isOwn)))));
    }

    private static Use use(GroupRequest request) {
        return switch (request) { // No default: a new request must not compile until it is classified.
            case GroupRequest.Join _, GroupRequest.Classic(ClassicRequest.Join _) -> Use.JOIN;
            case GroupRequest.Classic(ClassicRequest.Leave _) -> Use.OTHER;
            case GroupRequest.Heartbeat _,
                    GroupRequest.Classic _,
                    GroupRequest.CommitOffsets _,
                    GroupRequest.SetOffsets _,
                    GroupRequest.DeleteOffsets _,
                    GroupRequest.DeleteGroup _ -> Use.MOVE;
            case GroupRequest.From _,
                    GroupRequest.Leave _,
                    GroupRequest.RemoveInstance _,
                    GroupRequest.Disconnected _,
                    GroupRequest.FetchOffsets _,
                    GroupRequest.EndTransaction _,
                    GroupRequest.DescribeGroup _,
                    GroupRequest.ListGroups _ -> Use.OTHER;
        };
    }
}
