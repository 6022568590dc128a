package io.weirlog.replication.sync;

import io.weirlog.log.SharedSync;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The logs of one data directory that wait to become durable. Each stands in it at most once, and not while it is
/// synced, so it never holds more than there are partitions. Not thread-safe.
///
/// ```
/// state    next turn                          until it ends
/// few wait the first of them                  others are taken beside it
/// many     all of them, with one call         nobody is taken: the next call serves all who come
/// ```
final class SyncQueue {
    private final @Nullable SharedSync shared;
    private final SyncChoice choice;
    private final ArrayDeque<WaitingLog> waiting = new ArrayDeque<>();
    private boolean sharing;

    /// What one thread does next.
    sealed interface Turn {
        record One(WaitingLog log) implements Turn {}

        record All(List<WaitingLog> logs, SharedSync shared) implements Turn {}
    }

    /// @param shared null where each log has to be synced by itself
    SyncQueue(@Nullable SharedSync shared, SyncChoice choice) {
        this.shared = shared;
        this.choice = choice;
    }

    /// Turns that [#take] has at most.
    int available() {
        return sharing ? 0 : waiting.size();
    }

    void add(WaitingLog log) {
        if (log.ask()) {
            waiting.add(log);
        }
    }

    /// Whoever asks for those taken from now on asks for their next turn. [#ended] follows.
    Optional<Turn> take() {
        if (sharing || waiting.isEmpty()) {
            return Optional.empty();
        }
        var together = shared;
        if (together != null && together.isUsable() && choice.isShared(waiting.size())) {
            sharing = true;
            var all = List.copyOf(waiting);
            waiting.clear();
            all.forEach(WaitingLog::begins);
            return Optional.of(new Turn.All(all, together));
        }
        var first = waiting.remove();
        first.begins();
        return Optional.of(new Turn.One(first));
    }

    /// @param nanos that the turn took
    void ended(Turn turn, long nanos) {
        switch (turn) {
            case Turn.One(var log) -> {
                choice.oneTook(nanos);
                ended(log);
            }
            case Turn.All(var logs, var _) -> {
                sharing = false;
                choice.allTook(nanos);
                logs.forEach(this::ended);
            }
        }
    }

    private void ended(WaitingLog log) {
        if (log.ends()) {
            waiting.add(log);
        }
    }
}
