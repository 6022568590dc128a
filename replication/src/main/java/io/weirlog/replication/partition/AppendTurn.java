package io.weirlog.replication.partition;

import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Collects a partition's appends during a turn and passes them to [LeaderAppends] together. It also signals when no
/// append is pending.
///
/// Only the owner thread may call it.
final class AppendTurn {
    private final RoleManager roles;
    private final PublishedView published;
    private final List<AppendCommand> collected = new ArrayList<>();
    private @Nullable CompletableFuture<Void> quiet;
    private boolean paused;

    AppendTurn(RoleManager roles, PublishedView published) {
        this.roles = roles;
        this.published = published;
    }

    void collect(AppendCommand command) {
        if (paused) {
            command.refuse(new AppendRefusal.NotLeader());
        } else {
            collected.add(command);
        }
    }

    /// Starts or stops refusing new appends, in the same way as during a leader change.
    void pause(boolean refuses) {
        paused = refuses;
    }

    /// Writes all appends that were collected in this turn together.
    void end() {
        var commands = List.copyOf(collected);
        collected.clear();
        roles.leader()
                .ifPresentOrElse(
                        leader -> leader.appends().append(commands),
                        () -> commands.forEach(command -> command.refuse(refusal())));
        signalIfQuiet();
    }

    /// Refuses the collected appends after the partition has stopped.
    void refuse() {
        collected.forEach(command -> command.refuse(refusal()));
        collected.clear();
        signalIfQuiet();
    }

    private AppendRefusal refusal() {
        return switch (published.current()) {
            case PartitionView.Opening _, PartitionView.Following _ -> new AppendRefusal.NotLeader();
            case PartitionView.Leading leading -> throw new IllegalStateException("refused while leading " + leading);
            case PartitionView.Failed(var _, var message) -> new AppendRefusal.StorageFailed(message);
            case PartitionView.Closed() -> new AppendRefusal.ShuttingDown();
        };
    }

    boolean hasWaiters() {
        return roles.leader().map(LeaderRole::hasWaiters).orElse(false);
    }

    void expire(long nowNanos) {
        roles.leader().ifPresent(leader -> leader.expire(nowNanos));
        signalIfQuiet();
    }

    /// Completes `signal` as soon as nothing waits for an acknowledgement.
    void whenQuiet(CompletableFuture<Void> signal) {
        quiet = signal;
        signalIfQuiet();
    }

    /// Call this after any step that may have answered an append.
    void signalIfQuiet() {
        if (quiet != null && !hasWaiters()) {
            quiet.complete(null);
        }
    }
}
