package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/// Somebody who looks at groups, commits for one that never has members, and deletes it at times.
final class SimTool {
    private final GroupSim sim;

    SimTool(GroupSim sim) {
        this.sim = sim;
    }

    void work() {
        sim.queue().after(200 + sim.random().nextInt(800), this::work);
        switch (sim.random().nextInt(6)) {
            case 0 -> fetch(GroupSim.GROUP);
            case 1 -> fetch(GroupSim.TOOLS);
            case 2 -> ask(new GroupRequest.DescribeGroup(GroupSim.GROUP));
            case 3 -> commit();
            case 4 -> set(new UUID(sim.random().nextLong(), sim.random().nextLong()), 3);
            default -> {
                if (sim.random().nextInt(8) == 0) {
                    sim.oracle().deletes(GroupSim.TOOLS);
                    ask(new GroupRequest.DeleteGroup(GroupSim.TOOLS, false));
                }
            }
        }
    }

    private SimGroupBroker broker() {
        return sim.likelyLeader(3);
    }

    private void ask(GroupRequest request) {
        sim.call(broker(), request, (_, _) -> {}, () -> {});
    }

    private void fetch(GroupId group) {
        var request = new GroupRequest.FetchOffsets(group, Optional.empty(), Optional.empty(), false);
        var read = sim.oracle().reading(group, Optional.empty());
        sim.call(
                broker(),
                request,
                (reply, _) -> {
                    if (reply instanceof GroupReply.Offsets(var offsets, var _)) {
                        sim.oracle()
                                .partitions(group)
                                .forEach(partition -> read.got(partition, Optional.ofNullable(offsets.get(partition))));
                        offsets.forEach((partition, offset) -> read.got(partition, Optional.of(offset)));
                    }
                },
                () -> {});
    }

    private void commit() {
        var topics = List.copyOf(sim.currentTopics().byName().values());
        if (topics.isEmpty()) {
            return;
        }
        var topic = topics.get(sim.random().nextInt(topics.size()));
        var partition = new TopicPartition(topic.id(), 0);
        var offset = sim.oracle().committing(GroupSim.TOOLS, partition, Optional.empty());
        var commit = new GroupRequest.OffsetCommit(partition, offset, OptionalInt.empty(), "tool");
        var request =
                new GroupRequest.CommitOffsets(GroupSim.TOOLS, Optional.empty(), List.of(commit), Optional.empty());
        sim.call(broker(), request, (reply, _) -> sim.oracle().answered(List.of(commit), reply), () -> {});
    }

    /// Moves the group relative to where it is, and tries again as long as it is not told what became of it.
    private void set(UUID request, int attempts) {
        var topics = List.copyOf(sim.currentTopics().byName().values());
        if (topics.isEmpty() || attempts == 0) {
            return;
        }
        var partition = new TopicPartition(topics.getFirst().id(), 0);
        // Looked up anew each time, it comes out differently.
        var offset = sim.oracle().committing(GroupSim.TOOLS, partition, Optional.empty());
        sim.oracle().setting(offset, request);
        var commit = new GroupRequest.OffsetCommit(partition, offset, OptionalInt.empty(), "tool");
        sim.call(
                broker(),
                new GroupRequest.SetOffsets(GroupSim.TOOLS, List.of(commit), false, Optional.of(request)),
                (reply, _) -> sim.count(reply instanceof GroupReply.OffsetsSet ? "offsets set" : "offsets not set"),
                () -> set(request, attempts - 1));
    }
}
