package io.weirlog.mirror.readers;

import com.google.common.collect.Lists;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.restore.ParcelIds;
import io.weirlog.storage.v1.MirrorDelays;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.DescribeTopicResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Topic;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Keeps the source's delayed jobs in the target's state, and puts them at a promotion (ADR 64). Its methods block.
public final class DelayedJobs {
    private DelayedJobs() {}

    /// Stores the new delayed jobs of the selected topics, or fails. It keeps its progress even then. Two calls must
    /// not overlap, but [#settle] may run at the same time.
    ///
    /// @return how far the movers had come, for [#settle]
    public static MirrorDelays copyNew(Site source, StateLog log, Predicate<String> selected) {
        return source.retry(() -> steps(source))
                .map(steps -> new ParcelCopy(source, log, selected, steps).run())
                .orElse(MirrorDelays.getDefaultInstance());
    }

    static Optional<Topic> steps(Site source) {
        var found = source.find(
                AdminServiceGrpc.getDescribeTopicMethod(),
                DescribeTopicRequest.newBuilder()
                        .setName(InternalTopics.DELAYED)
                        .build(),
                Set.of(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC));
        if (found.isEmpty()) {
            source.confirmAbsence(InternalTopics.DELAYED);
        }
        return found.map(DescribeTopicResponse::getTopic);
    }

    /// Removes the jobs that had left their steps. The copy must have reached ends that were read after `scanned`.
    public static void settle(StateLog log, MirrorDelays scanned) {
        var cursors = scanned.toBuilder().clearSteps();
        scanned.getStepsList().forEach(step -> cursors.addStepsBuilder().setCursor(step.getCursor()));
        var settled = ParcelEntries.delays(log.state(), ParcelEntries.SETTLED);
        if (scanned.getStepsCount() == 0 || cursors.build().equals(settled)) {
            return;
        }
        if (!scanned.getSeriesList().equals(settled.getSeriesList())) {
            keepLost(log, scanned);
        }
        log.update(state -> {
            var changes = new Changes();
            state.stream(Kind.PARCELS)
                    .filter(one -> one.getValue().getEnd() <= ParcelEntries.cursor(one.getValue(), scanned))
                    .forEach(one -> changes.remove(Kind.PARCELS, one.getKey()));
            // The cursors go last, because they keep the next call from looking again.
            return changes.put(Kind.DELAYS, ParcelEntries.SETTLED, cursors.build());
        });
    }

    /// Thins out the entries from before a truncation. The scan has copied the parcels that the source still has once
    /// more. It may have lost the others, so those stay until the promotion.
    private static void keepLost(StateLog log, MirrorDelays scanned) {
        var state = log.state();
        var entries = state.stream(Kind.PARCELS)
                .filter(one -> one.getValue().hasSeries())
                .collect(Collectors.partitioningBy(one -> one.getValue().getSeries()
                        < scanned.getSeries(one.getValue().getStep())));
        var former = entries.getOrDefault(true, List.of());
        if (former.isEmpty()) {
            return;
        }
        var present = new ParcelIds();
        entries.getOrDefault(false, List.of()).stream()
                .gather(Gatherers.mapConcurrent(
                        ParcelEntries.READS_MAX,
                        one -> ParcelEntries.waiting(log, one.getKey(), one.getValue(), scanned)))
                .forEach(parcels ->
                        parcels.forEach(one -> present.add(one.getParcel().getId())));
        var settled = ParcelEntries.delays(state, ParcelEntries.SETTLED);
        for (var some : Lists.partition(former, ParcelEntries.READS_MAX)) {
            var changes = new Changes();
            var read = Site.concurrently(some, one -> ParcelEntries.waiting(log, one.getKey(), one.getValue(), settled))
                    .iterator();
            for (var entry : some) {
                var lost = read.next().stream()
                        .filter(one -> !present.contains(one.getParcel().getId()))
                        .toList();
                if (lost.isEmpty()) {
                    changes.remove(Kind.PARCELS, entry.getKey());
                } else {
                    changes.put(
                            Kind.PARCELS,
                            entry.getKey(),
                            ParcelEntries.entry(entry.getValue().getStep(), lost)
                                    .build());
                }
            }
            log.write(changes);
        }
    }

    /// Returns about how many jobs are stored.
    public static long count(MirrorState state) {
        var settled = ParcelEntries.delays(state, ParcelEntries.SETTLED);
        long jobs = 0;
        for (var entry : state.all(Kind.PARCELS).values()) {
            long offsets = entry.getEnd() - entry.getStart();
            long waiting = Math.clamp(entry.getEnd() - ParcelEntries.cursor(entry, settled), 0, offsets);
            jobs += Math.ceilDiv(entry.getRecordCount() * waiting, offsets);
        }
        return jobs;
    }

    /// The jobs of one topic that could not be put.
    ///
    /// @param refusal the cluster's first one; empty if the jobs' topic has no promoted copy
    public record Kept(String topic, long jobs, Optional<String> refusal) {}

    /// Puts the stored jobs into the open topics, and removes them from the state. The others stay, and the next call
    /// tries them again. It may be repeated after a kill.
    ///
    /// @param topics all that the promotion opens. The jobs of those that are still closed stay for a later call
    /// @param namesakes take the jobs of the source's topics with their names, if those have no copy
    /// @return the jobs that could not be put. The list may be incomplete while a topic is closed
    public static List<Kept> putAll(
            Site site, StateLog log, Collection<TopicView> topics, Collection<TopicView> namesakes) {
        var closed =
                topics.stream().filter(TopicView::isClosed).map(TopicView::name).toList();
        while (true) {
            var puts = new ParcelPuts(site, log.state(), topics, namesakes);
            var pass = new ParcelRelease(log, puts, closed);
            // An interrupted pass ends as it has begun, although more topics may be open by now.
            var held = pass.run();
            boolean hasSeenAll = pass.isWholeRound() || log.state().count(Kind.PARCELS) == 0;
            if (held.isEmpty() ? hasSeenAll : closed.containsAll(held)) {
                return puts.kept();
            }
        }
    }

    /// Removes all stored jobs.
    public static void drop(StateLog log) {
        log.update(state -> new Changes().removeAll(Kind.PARCELS, state).removeAll(Kind.DELAYS, state));
    }
}
