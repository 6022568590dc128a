package io.weirlog.mirror.readers;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.storage.v1.CopiedParcel;
import io.weirlog.storage.v1.MirrorDelays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Keeps the delayed jobs of erased topics out of the state (Y14).
///
/// A removal reads all stored parcels. So the first one lists their topics in the entry `delays/topics`, scans add to
/// that list, and a later removal runs only for a topic in it.
public final class ErasedParcels {
    private static final String TOPICS = "topics";

    private ErasedParcels() {}

    /// Blocks. No scan may run meanwhile.
    ///
    /// @param erased the ids of all topics that the source reports as erased
    public static void remove(StateLog log, Set<ByteString> erased) {
        var known = log.state().get(Kind.DELAYS, TOPICS);
        var listed = known.orElse(MirrorDelays.getDefaultInstance());
        var dropped = new LinkedHashSet<>(listed.getErasedTopicIdsList());
        var changes = new Changes();
        // The source may have restored such a topic from its archive, so the next scan reads all steps again.
        if (dropped.retainAll(erased)) {
            var progress = ParcelEntries.delays(log.state(), "").toBuilder();
            progress.getStepsBuilderList()
                    .forEach(step -> step.setEnd(step.getCursor()).clearLastLeaderEpoch());
            changes.put(Kind.DELAYS, progress.build());
        }
        boolean isDue = known.isPresent()
                ? listed.getStoredTopicIdsList().stream().anyMatch(erased::contains)
                : !erased.isEmpty() && log.state().count(Kind.PARCELS) > 0;
        if (isDue || !changes.isEmpty()) {
            var stored = new LinkedHashSet<ByteString>();
            for (var names :
                    Lists.partition(List.copyOf(log.state().all(Kind.PARCELS).keySet()), ParcelEntries.READS_MAX)) {
                thinOut(log, names, erased, stored);
            }
            stored.stream().filter(erased::contains).forEach(dropped::add);
            stored.removeAll(dropped);
            var next = MirrorDelays.newBuilder().addAllStoredTopicIds(stored).addAllErasedTopicIds(dropped);
            log.write(changes.put(Kind.DELAYS, TOPICS, next.build()));
        }
    }

    /// @param seen gets the topics of all parcels, also of the removed ones
    private static void thinOut(StateLog log, List<String> names, Set<ByteString> erased, Set<ByteString> seen) {
        var changes = new Changes();
        var read = Site.concurrently(names, log::parcels).iterator();
        for (var name : names) {
            var parcels = read.next();
            parcels.forEach(one -> seen.add(topic(one)));
            var kept =
                    parcels.stream().filter(one -> !erased.contains(topic(one))).toList();
            if (kept.isEmpty()) {
                changes.remove(Kind.PARCELS, name);
            } else if (kept.size() < parcels.size()) {
                var entry = log.state().get(Kind.PARCELS, name).orElseThrow();
                var rest = ParcelEntries.entry(entry.getStep(), kept).build();
                changes.put(
                        Kind.PARCELS, name, entry.toBuilder().mergeFrom(rest).build());
            }
        }
        log.write(changes);
    }

    /// Returns the topics whose parcels a scan leaves out. The source moves them on until they are due.
    static Set<ByteString> dropped(MirrorState state) {
        return Set.copyOf(ParcelEntries.delays(state, TOPICS).getErasedTopicIdsList());
    }

    /// Adds the topics of parcels that are about to be stored to the list, if there is one.
    static void list(MirrorState state, Collection<List<CopiedParcel>> parcels, Changes changes) {
        state.get(Kind.DELAYS, TOPICS).ifPresent(listed -> {
            var stored = new LinkedHashSet<>(listed.getStoredTopicIdsList());
            parcels.forEach(some -> some.forEach(one -> stored.add(topic(one))));
            if (stored.size() > listed.getStoredTopicIdsCount()) {
                changes.put(
                        Kind.DELAYS,
                        TOPICS,
                        listed.toBuilder()
                                .clearStoredTopicIds()
                                .addAllStoredTopicIds(stored)
                                .build());
            }
        });
    }

    private static ByteString topic(CopiedParcel parcel) {
        return parcel.getParcel().getTopicId();
    }
}
