package io.weirlog.replication.sync;

import io.weirlog.log.PartitionLog;
import io.weirlog.log.SharedSync;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The logs of one data directory that wait to become durable. Each is queued at most once, and not while it is synced,
/// so it never holds more than there are partitions. Not thread-safe.
///
/// ```
/// state    next turn                          until it ends
/// few wait the first of them                  others are taken beside it
/// many     all of them, with one call         nobody is taken: the next call serves all who come
/// ```
///
/// Logs that the journal admits wait in a line of their own, so that no sync of a file delays them.
final class SyncQueue {
    private final @Nullable SharedSync shared;
    private final SyncChoice choice;
    private final ArrayDeque<WaitingLog> waiting = new ArrayDeque<>();
    private final Predicate<PartitionLog> journalAdmits;
    private final List<WaitingLog> forJournal = new ArrayList<>();
    private boolean sharing;

    /// A sync thread's next unit of work.
    sealed interface Turn {
        record One(WaitingLog log) implements Turn {}

        record All(List<WaitingLog> logs, SharedSync shared) implements Turn {}
    }

    /// @param shared null where each log has to be synced individually
    SyncQueue(@Nullable SharedSync shared, SyncChoice choice, Predicate<PartitionLog> journalAdmits) {
        this.journalAdmits = journalAdmits;
        this.shared = shared;
        this.choice = choice;
    }

    /// Returns the maximum number of turns that [#take] can hand out now.
    int available() {
        return sharing ? 0 : waiting.size();
    }

    void add(WaitingLog log) {
        if (log.ask()) {
            enqueue(log);
        }
    }

    private void enqueue(WaitingLog log) {
        (journalAdmits.test(log.log()) ? forJournal : waiting).add(log);
    }

    boolean hasLogsForJournal() {
        return !forJournal.isEmpty();
    }

    /// Takes all logs that wait for the journal. The caller must then call [#journaled].
    List<WaitingLog> takeForJournal() {
        var all = List.copyOf(forJournal);
        forJournal.clear();
        all.forEach(WaitingLog::begins);
        return all;
    }

    /// @param declined those of the logs that still have to sync their own files
    void journaled(List<WaitingLog> logs, List<WaitingLog> declined) {
        var unsynced = Set.copyOf(declined);
        for (var log : logs) {
            if (unsynced.contains(log)) {
                waiting.add(log);
            } else {
                ended(log);
            }
        }
    }

    /// Takes the next turn. A later request for one of its logs needs another sync. The caller must then call [#ended].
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

    /// @param nanos the turn's duration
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
            enqueue(log);
        }
    }
}
