package io.weirlog.log.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Chooses the objects of a head's lost manifest or pages. It blocks.
///
/// @param stored the head's manifest, unless it is lost
record ManifestRebuild(
        ObjectStore store,
        ArchiveHead head,
        Optional<Manifest> stored,
        boolean compacted,
        Provenance provenance,
        long nowMillis) {
    /// Objects of another cluster or of another backup can cover the same offsets with other records. So the
    /// provenance, or the total size that the lost part listed, must confirm the candidates.
    ObjectChain of(Loss lost) throws IOException {
        long sizeBytes = sizeBytes(lost);
        var search = new ObjectSearch(store, lost.key(), nowMillis);
        var candidates = candidates(search, lost);
        var chain = chain(candidates, lost);
        if (chain.sizeBytes() < sizeBytes) {
            var fuller = chain(AbandonedUploads.withoutCoveringGaps(candidates), lost);
            chain = fuller.sizeBytes() == sizeBytes ? fuller : chain;
        }
        if (isSizeExact(lost)
                && chain.sizeBytes() != sizeBytes
                && (compacted || !chain.holes().isEmpty())) {
            var fitting = chain(SizeSearch.find(candidates, lost.offsets(), sizeBytes, compacted), lost);
            chain = fitting.holes().isEmpty() ? fitting : chain;
        }
        if (!chain.holes().isEmpty()) {
            chain = widened(search, Set.copyOf(candidates), lost).orElse(chain);
        } else if (compacted && isSizeExact(lost) && chain.sizeBytes() != sizeBytes) {
            chain = ObjectChain.ambiguous(lost, nowMillis);
        }
        return new ObjectChain(
                chain.entries(),
                chain.holes(),
                Stream.concat(chain.contested().stream(), search.mayBeReplaced(chain.entries()).stream())
                        .toList());
    }

    private Optional<ObjectChain> widened(ObjectSearch search, Set<ObjectSearch.Candidate> known, Loss lost)
            throws IOException {
        search.widen(provenance.archiveIds());
        var all = candidates(search, lost).stream()
                .filter(one -> known.contains(one) || !provenance.excludes(one.object()))
                .toList();
        var confirmed = all.stream()
                .filter(one -> known.contains(one) || provenance.confirms(one.object()))
                .toList();
        var restored =
                confirmed.size() > known.size() ? Optional.of(chain(confirmed, lost)) : Optional.<ObjectChain>empty();
        if (restored.filter(chain -> chain.holes().isEmpty()).isPresent()) {
            return restored;
        }
        var widest = chain(all, lost);
        return widest.sizeBytes() == sizeBytes(lost) ? Optional.of(widest) : restored;
    }

    private ObjectChain chain(List<ObjectSearch.Candidate> candidates, Loss lost) throws IOException {
        return ObjectChain.of(store, candidates, lost, lost.offsets().from().equals(head.start()), nowMillis);
    }

    private List<ObjectSearch.Candidate> candidates(ObjectSearch search, Loss lost) throws IOException {
        // An earlier manifest comes last, because it may belong to a lost metadata lineage. That of a compacted topic
        // may belong to another backup.
        return AbandonedUploads.withoutDiverged(
                store,
                search.candidates(),
                lost.offsets(),
                offset -> epochAt(offset)
                        .or(() -> provenance.epochs().apply(offset))
                        .or(() -> search.committedEpochAt(offset).filter(_ -> !compacted)),
                head.lastEpoch());
    }

    private Optional<LeaderEpoch> epochAt(Offset offset) {
        return stored.isPresent()
                ? Placeholder.provenEpochAt(stored.get(), offset)
                : head.lastEpoch().filter(_ -> offset.plus(1).equals(head.end()));
    }

    /// Returns the page with a loss; empty if the manifest is lost.
    Optional<Manifest.Page> pageOf(Loss loss) {
        return stored.stream()
                .flatMap(manifest -> manifest.pages().stream())
                .filter(page -> page.offsets().overlaps(loss.offsets()))
                .findFirst();
    }

    private long sizeBytes(Loss lost) {
        return pageOf(lost).map(Manifest.Page::sizeBytes).orElse(head.sizeBytes());
    }

    /// Returns false if the size may include deleted objects.
    private boolean isSizeExact(Loss lost) {
        return pageOf(lost)
                .map(page -> !page.start().isBefore(head.start()))
                .orElse(head.start().isBefore(head.contents().orElseThrow().oldestEnd()));
    }

    /// Returns the [Placeholder] for a hole in a lost part. The head's last upload bounds the age of its records.
    ///
    /// @param otherBytes the size of the part's other objects
    Manifest.Page placeholder(Loss lost, OffsetRange hole, long otherBytes) {
        var kind = epochAt(hole.from()).isPresent()
                ? Placeholder.ALL_EPOCHS
                : epochAt(hole.to().plus(-1)).isPresent() ? Placeholder.LAST_EPOCH : Placeholder.NO_EPOCH;
        long latestMillis = pageOf(lost)
                .filter(page -> Placeholder.of(page).isPresent())
                .map(Manifest.Page::latestTimestampMillis)
                .orElse(head.contents().orElseThrow().writtenMillis());
        return new Manifest.Page(
                kind.keyFor(lost.key()),
                hole.from(),
                hole.to(),
                isSizeExact(lost) ? Math.max(0, sizeBytes(lost) - otherBytes) : 0,
                latestMillis);
    }
}
