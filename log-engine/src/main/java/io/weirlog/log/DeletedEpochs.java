package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The ends of the last epochs that have left the front of a log's history since it was opened. Once the records are
/// deleted, only these tell a mirror whether the log has had all that it has copied. Immutable.
record DeletedEpochs(List<EpochEnd> ends) {
    static final DeletedEpochs NONE = new DeletedEpochs(List.of());

    private static final int ENDS_MAX = 8;

    /// Follows a change of the history. A log that starts over forgets them all.
    DeletedEpochs after(EpochHistory before, EpochHistory after) {
        if (after.entries().isEmpty()) {
            return NONE;
        }
        var first = after.entries().getFirst();
        var entries = before.entries();
        var all = new ArrayList<>(ends);
        all.removeIf(end -> !first.epoch().isAfter(end.epoch()));
        for (var i = 0;
                i < entries.size() && first.epoch().isAfter(entries.get(i).epoch());
                i++) {
            var next = i + 1 < entries.size() ? entries.get(i + 1) : first;
            all.add(new EpochEnd(entries.get(i).epoch(), next.start()));
        }
        return all.equals(ends)
                ? this
                : new DeletedEpochs(List.copyOf(all.subList(Math.max(0, all.size() - ENDS_MAX), all.size())));
    }

    /// Returns the end of the latest epoch up to `asked`.
    Optional<Offset> endOf(LeaderEpoch asked) {
        return ends.reversed().stream()
                .filter(end -> !end.epoch().isAfter(asked))
                .findFirst()
                .map(EpochEnd::endOffset);
    }
}
