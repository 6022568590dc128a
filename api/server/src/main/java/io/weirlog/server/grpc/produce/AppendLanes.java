package io.weirlog.server.grpc.produce;

import io.weirlog.common.TopicPartition;
import io.weirlog.server.partition.CheckedBatch;
import io.weirlog.server.relay.Relay;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The lanes of one stream, one for each partition that it has written to. Used by one thread at a time.
final class AppendLanes implements AppendRoute {
    private final AppendRoute local;
    private final AppendPaths paths;
    private final Relay relay;
    private final Map<TopicPartition, AppendLane> lanes = new HashMap<>();

    AppendLanes(AppendRoute local, AppendPaths paths, Relay relay) {
        this.local = local;
        this.paths = paths;
        this.relay = relay;
    }

    @Override
    public void append(CheckedBatch batch, boolean leaderOnly, Consumer<LeaderAnswer> answers) {
        var id = batch.append().id();
        if (leaderOnly) {
            var lane = lanes.get(id);
            if (lane == null || lane.isIdle()) {
                local.append(batch, true, answers);
            } else {
                lane.append(batch, true, answers);
            }
        } else {
            lanes.computeIfAbsent(id, _ -> new AppendLane(paths)).append(batch, false, answers);
        }
    }

    /// On another thread: answers to what is given up here are told to the stream, which may be in its monitor.
    @Override
    public void close() {
        var open = List.copyOf(lanes.values());
        relay.execute(() -> {
            open.forEach(AppendLane::close);
            paths.close();
        });
    }
}
