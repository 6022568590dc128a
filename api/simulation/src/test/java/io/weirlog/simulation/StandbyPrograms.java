package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.LeaveRequest;
import java.util.Optional;

/// Two programs that read in the first standby, and the oracle of Y11. One has a group of its own. The other was
/// started there by mistake, and has the primary's group.
final class StandbyPrograms {
    private static final String OWN_GROUP = "reports";

    private final MirrorSim sim;
    private final MirrorSite site;
    private final VirtualProcess process;
    private Optional<Commit> own = Optional.empty();

    private record Commit(WatchedTopic copy, long offset) {}

    /// Starts the programs, if the run has them.
    StandbyPrograms(MirrorSim sim, MirrorSite standby) {
        this.sim = sim;
        this.site = standby;
        this.process = sim.start("readers of " + standby);
        if (sim.has(MirrorTrait.GROUP_MEMBERS)) {
            process.spawn(() -> {
                while (true) {
                    process.sleep(process.random().nextLong(200_000, 1_200_000));
                    copy(MirrorClients.PLAIN).ifPresent(this::readAsOwnGroup);
                    copy(MirrorWorkers.INPUT).ifPresent(this::intrude);
                }
            });
        }
    }

    void kill() {
        process.kill();
    }

    private Optional<WatchedTopic> copy(String name) {
        return site.topic(name).filter(this::isCopy);
    }

    /// The offsets in a copy go with it when it is deleted.
    private boolean isCopy(WatchedTopic topic) {
        var role = MetadataImage.of(site.cluster.sim.metadata.latest()).site().role();
        return role == SiteImage.Role.STANDBY && topic.isCopy() && !topic.isDeleted;
    }

    private void readAsOwnGroup(WatchedTopic copy) {
        MirrorWorkers.offsets(site, OWN_GROUP)
                .ifPresent(offsets -> own.filter(last -> isCopy(last.copy())).ifPresent(last -> {
                    sim.world.count("mirror: offset of the standby's own group judged");
                    check(
                            offsets.getOrDefault(0, 0L) >= last.offset(),
                            "Y11: the standby's own group has %s, although it has committed %s",
                            offsets,
                            last.offset());
                }));
        MirrorWorkers.join(site, OWN_GROUP, copy.name).ifPresent(member -> {
            long end = copy.logs.getFirst().end;
            var commit = commit(OWN_GROUP, copy, end)
                    .setMemberId(member.getMemberId())
                    .setMemberEpoch(member.getMemberEpoch());
            if (isStored(commit)) {
                own = Optional.of(new Commit(copy, end));
            }
            var leave = LeaveRequest.newBuilder()
                    .setGroupId(OWN_GROUP)
                    .setMemberId(member.getMemberId())
                    .setMemberEpoch(member.getMemberEpoch());
            site.call(GroupsServiceGrpc.getLeaveMethod(), leave.build());
        });
    }

    /// It commits only the offset that the group has, because a late request may arrive after the promotion.
    private void intrude(WatchedTopic copy) {
        long offset = MirrorWorkers.offsets(site).map(all -> all.get(0)).orElse(0L);
        if (offset > 0) {
            sim.world.count("mirror: the source's group used in the standby");
            boolean isAccepted = process.random().nextBoolean()
                    ? MirrorWorkers.join(site, MirrorWorkers.GROUP, copy.name).isPresent()
                    : isStored(commit(MirrorWorkers.GROUP, copy, offset));
            check(!isAccepted || !isCopy(copy), "Y11: %s lets a client use the source's group", site);
        }
    }

    private static CommitOffsetsRequest.Builder commit(String group, WatchedTopic topic, long offset) {
        var request = CommitOffsetsRequest.newBuilder().setGroupId(group);
        request.addOffsetsBuilder().setTopic(topic.name).setNextOffset(offset);
        return request;
    }

    private boolean isStored(CommitOffsetsRequest.Builder request) {
        return site.call(GroupsServiceGrpc.getCommitOffsetsMethod(), request.build())
                .filter(response -> !response.getResults(0).hasProblem())
                .isPresent();
    }
}
