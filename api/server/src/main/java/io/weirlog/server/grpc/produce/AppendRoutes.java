package io.weirlog.server.grpc.produce;

import io.grpc.Context;
import io.weirlog.server.partition.LocalAppends;
import io.weirlog.server.relay.RelayedRpc;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Gives each writer its route: only into this broker's own partitions, or to every leader.
final class AppendRoutes implements AutoCloseable {
    private final LocalAppends local;
    private final AppendRoute direct;
    private final Optional<AppendPaths.Dependencies> dependencies;
    /// What all single appends share: they have no order among themselves.
    private final Optional<AppendPaths> ofSingles;

    /// @param dependencies of passing on; empty: nothing is passed on
    AppendRoutes(LocalAppends local, Optional<AppendPaths.Dependencies> dependencies) {
        this.local = local;
        this.direct = AppendRoute.of(local);
        this.dependencies = dependencies;
        this.ofSingles =
                dependencies.map(given -> new AppendPaths(local, given, RelayedRpc.APPEND, "relay", Context.ROOT));
    }

    /// For the appends of one Append call, made in that call: its deadline is theirs.
    AppendRoute ofOne() {
        if (ofSingles.isEmpty()) {
            return direct;
        }
        var paths = ofSingles.get();
        var deadline = Context.current().getDeadline();
        var leftNanos = deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        return (batch, leaderOnly, answers) -> {
            if (leaderOnly) {
                direct.append(batch, true, answers);
            } else {
                var now = paths.nanoTime();
                var hurried = leftNanos < batch.append().deadlineNanos() - now;
                new AppendLane(paths)
                        .append(hurried ? batch.withDeadlineNanos(now + leftNanos) : batch, false, answers);
            }
        };
    }

    /// For a Produce stream, made in its call: what it opens ends with that.
    AppendRoute ofStream(String clientId) {
        return dependencies
                .<AppendRoute>map(given -> {
                    var paths = new AppendPaths(local, given, RelayedRpc.PRODUCE, clientId, Context.current());
                    return new AppendLanes(direct, paths, given.relay());
                })
                .orElse(direct);
    }

    @Override
    public void close() {
        ofSingles.ifPresent(AppendPaths::close);
    }
}
