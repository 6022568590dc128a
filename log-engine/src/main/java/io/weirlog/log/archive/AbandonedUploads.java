package io.weirlog.log.archive;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Recognises the candidates of a rebuild that were stored but never committed, and whose content is wrong.
final class AbandonedUploads {
    private AbandonedUploads() {}

    /// Drops the objects with records that an unclean election has discarded. Two logs are equal up to an offset if
    /// they have the same epoch there, so an object's last batch decides.
    ///
    /// @param epochs returns the epoch of a committed offset, if that is known
    static List<ObjectSearch.Candidate> withoutDiverged(
            ObjectStore store,
            List<ObjectSearch.Candidate> candidates,
            OffsetRange lost,
            Function<Offset, Optional<LeaderEpoch>> epochs)
            throws IOException {
        var kept = new ArrayList<ObjectSearch.Candidate>();
        for (var one : candidates) {
            var last = one.object().end().plus(-1);
            var expected = epochs.apply(last).filter(_ -> !one.wasCommitted() && lost.contains(last));
            if (expected.isEmpty()
                    || !Loss.attempt(() -> endsInOtherEpoch(store, one.object(), expected.get()))
                            .orElse(false)) {
                kept.add(one);
            }
        }
        return kept;
    }

    private static boolean endsInOtherEpoch(ObjectStore store, ArchivedObject object, LeaderEpoch expected)
            throws IOException {
        var reader = ObjectReader.open(store, object);
        if (reader.footer().blocks().isEmpty()) {
            return false;
        }
        var block = reader.footer().blocks().getLast();
        var batches = new BatchSplitter(block.sizeBytes()) {
            boolean differs;

            @Override
            protected void end(RecordBatch header, int position) {
                differs = header.lastOffset() + 1 == object.end().value() && header.leaderEpoch() != expected.value();
            }
        };
        reader.copy(block, batches::accept);
        return batches.differs;
    }

    /// Drops the gaps that overlap an existing object: giving it up may have failed, and it may have been restored.
    static List<ObjectSearch.Candidate> withoutCoveringGaps(List<ObjectSearch.Candidate> candidates) {
        var objects = candidates.stream()
                .map(ObjectSearch.Candidate::object)
                .filter(one -> !one.isGap())
                .toList();
        return candidates.stream()
                .filter(one -> !one.object().isGap()
                        || objects.stream()
                                .noneMatch(object ->
                                        object.offsets().overlaps(one.object().offsets())))
                .toList();
    }
}
