package io.weirlog.replication;

import io.weirlog.replication.partition.PartitionHost;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Gives a log's directory to one host at a time. A replica that is removed and soon added again, or a topic that is
/// deleted and created again, has two hosts: the second must not open the log that the first is about to delete.
///
/// A host owns the directory from its opening until it is released and its work there has ended. Thread-safe.
final class LogDirectoryQueue {
    private static final class Turn {
        final String name;
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        /// The number of `leave` calls still needed to end the turn.
        int holds = 1;

        @Nullable
        Runnable lastWork;

        Turn(String name) {
            this.name = name;
        }
    }

    private final Map<PartitionHost, Turn> turns = new HashMap<>();
    /// The most recently requested turn for each directory name.
    private final Map<String, Turn> last = new HashMap<>();

    /// Requests exclusive use of the log's directory, which lasts until [#leave].
    ///
    /// @return completes once all earlier hosts have left
    synchronized CompletableFuture<Void> enter(PartitionHost host) {
        var turn = new Turn(host.name());
        turns.put(host, turn);
        var before = last.put(turn.name, turn);
        return before == null ? CompletableFuture.completedFuture(null) : before.ended;
    }

    /// Extends the host's turn until one more [#leave].
    synchronized void hold(PartitionHost host) {
        var turn = turns.get(host);
        if (turn != null) {
            turn.holds++;
        }
    }

    /// Runs `work` when all other work of the host has ended, still in its turn. A [#leave] must follow it.
    synchronized void finishWith(PartitionHost host, Runnable work) {
        var turn = turns.get(host);
        if (turn != null) {
            turn.lastWork = work;
        }
    }

    /// Completes once the matching hosts have left the directories that they have, or wait for.
    synchronized CompletableFuture<Void> whenLeft(Predicate<PartitionHost> matches) {
        return CompletableFuture.allOf(turns.entrySet().stream()
                .filter(turn -> matches.test(turn.getKey()))
                .map(turn -> turn.getValue().ended)
                .toArray(CompletableFuture<?>[]::new));
    }

    void leave(PartitionHost host) {
        left(host).run();
    }

    /// Returns the next step, which must run outside the lock.
    private synchronized Runnable left(PartitionHost host) {
        var turn = turns.get(host);
        if (turn == null || --turn.holds > 0) {
            return () -> {};
        }
        var work = turn.lastWork;
        if (work != null) {
            turn.lastWork = null;
            turn.holds = 1;
            return work;
        }
        turns.remove(host);
        last.remove(turn.name, turn);
        return () -> turn.ended.complete(null);
    }
}
