package io.weirlog.log.archive;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;

/// Recognises the candidates of a rebuild that this history never committed, and whose content is wrong.
final class AbandonedUploads {
    private AbandonedUploads() {}

    /// Drops the objects with records that an unclean election or a loss of metadata has discarded. Two logs are equal
    /// up to an offset if they have the same epoch there, so an object's last batch decides. An object that may be
    /// abandoned is also dropped if that batch cannot be read.
    ///
    /// @param epochs returns the epoch of a committed offset, if that is known
    /// @param epochMax the epoch of the head's last record
    static List<ObjectSearch.Candidate> withoutDiverged(
            ObjectStore store,
            List<ObjectSearch.Candidate> candidates,
            OffsetRange lost,
            Function<Offset, Optional<LeaderEpoch>> epochs,
            Optional<LeaderEpoch> epochMax)
            throws IOException {
        var ascending = new ArrayList<>(candidates);
        ascending.sort(Comparator.comparing(one -> one.object().end()));
        var kept = new ArrayList<ObjectSearch.Candidate>();
        var continued = new HashSet<Offset>();
        for (var one : ascending.reversed()) {
            var object = one.object();
            var last = object.end().plus(-1);
            if (object.isGap() || !lost.contains(last)) {
                kept.add(one);
                continue;
            }
            var expected = epochs.apply(last);
            boolean needsProof = expected.isPresent()
                    && !(one.wasCommitted() && one.lastEpoch().equals(expected));
            IntPredicate isOther = epoch -> expected.map(known -> epoch != known.value())
                    .or(() -> epochMax.map(max -> epoch > max.value()))
                    .orElse(false);
            // An object that no other continues may have been committed to a former archive in this folder.
            if ((!needsProof && continued.contains(object.end()))
                    || !Loss.attempt(() -> endsInOtherEpoch(store, object, isOther))
                            .orElse(needsProof)) {
                kept.add(one);
                continued.add(object.start());
            }
        }
        return kept.reversed();
    }

    private static boolean endsInOtherEpoch(ObjectStore store, ArchivedObject object, IntPredicate isOther)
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
                differs = header.lastOffset() + 1 == object.end().value() && isOther.test(header.leaderEpoch());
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
