package io.weirlog.log.archive;

import io.weirlog.log.OffsetRange;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The objects that cover the offsets of a lost manifest or page, chosen backwards from its end.
///
/// A folder also holds uploads that were never committed. Of the objects that end at one offset, the committed one has
/// the highest version, because later uploads begin there. Attempts of the same version can differ after an unclean
/// election, and then none of them is chosen.
///
/// @param entries ascending, with a gap for each hole
/// @param contested chosen objects that may be the uncommitted duplicates of others, which a running sweep may delete
record ObjectChain(List<Manifest.Entry> entries, List<Loss> holes, List<Manifest.Entry> contested) {
    private static final String AMBIGUOUS = "the objects with these offsets contradict each other";

    static final Comparator<ObjectSearch.Candidate> RANK = Comparator.comparing(ObjectSearch.Candidate::isOwn)
            .thenComparingLong(ObjectSearch.Candidate::version)
            .thenComparing(ObjectSearch.Candidate::wasCommitted);

    /// @param isFirst whether no page precedes the lost one, so that its first object may begin before its offsets
    static ObjectChain of(
            ObjectStore store, List<ObjectSearch.Candidate> candidates, Loss lost, boolean isFirst, long nowMillis)
            throws IOException {
        var from = lost.offsets().from();
        var byEnd = candidates.stream()
                .filter(one -> one.object().end().isAfter(from)
                        && (isFirst || !one.object().start().isBefore(from)))
                .collect(Collectors.groupingBy(one -> one.object().end(), TreeMap::new, Collectors.toList()));
        var chain = new ObjectChain(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (var end = lost.offsets().to();
                end.isAfter(from);
                end = chain.entries.getLast().object().start()) {
            var rivals = byEnd.get(end);
            if (rivals == null) {
                chain.addHole(
                        lost,
                        new OffsetRange(Objects.requireNonNullElse(byEnd.lowerKey(end), from), end),
                        "no sound object has these offsets",
                        nowMillis);
                continue;
            }
            var best = Collections.max(rivals, RANK);
            if (!agree(
                    store,
                    rivals.stream().filter(one -> RANK.compare(one, best) == 0).toList())) {
                chain.addHole(lost, best.object().offsets(), AMBIGUOUS, nowMillis);
                continue;
            }
            chain.entries.add(best.entry());
            if (rivals.size() > 1 && !best.wasCommitted()) {
                chain.contested.add(best.entry());
            }
        }
        return new ObjectChain(chain.entries.reversed(), chain.holes.reversed(), chain.contested);
    }

    /// Returns a chain that is one hole.
    static ObjectChain ambiguous(Loss lost, long nowMillis) {
        var chain = new ObjectChain(new ArrayList<>(), new ArrayList<>(), List.of());
        chain.addHole(lost, lost.offsets(), AMBIGUOUS, nowMillis);
        return chain;
    }

    /// Equal footers mean equal records, because a footer has the checksums of all blocks.
    private static boolean agree(ObjectStore store, List<ObjectSearch.Candidate> equals) throws IOException {
        if (equals.size() == 1) {
            return true;
        }
        var footers = new HashSet<Optional<ObjectFooter>>();
        for (var one : equals) {
            footers.add(
                    Loss.attempt(() -> ObjectReader.open(store, one.object()).footer()));
        }
        return footers.size() == 1 && !footers.contains(Optional.<ObjectFooter>empty());
    }

    private void addHole(Loss lost, OffsetRange offsets, String reason, long nowMillis) {
        var hole = Loss.from(lost.offsets().from(), lost.key(), offsets, lost.problem() + ", and " + reason);
        holes.add(hole);
        entries.add(new Manifest.Entry(ArchivedObject.gap(hole.offsets()), nowMillis));
    }

    long sizeBytes() {
        return entries.stream().mapToLong(entry -> entry.object().sizeBytes()).sum();
    }
}
