package io.weirlog.mirror.readers;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.weirlog.common.TopicId;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.DelayScan;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.CheckpointStep;
import io.weirlog.storage.v1.CopiedParcel;
import io.weirlog.storage.v1.MirrorDelays;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// One scan of the source's `__delayed`, which adds the new parcels to the state ([ParcelEntries]). It blocks.
///
/// The stored progress is never ahead of the stored parcels. It may lag, so a parcel may be stored twice.
final class ParcelCopy {
    private static final long SCAN_SECONDS = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /// The steps share their writes up to this size, since each write takes a round trip.
    private static final int BUFFER_BYTES = 1 << 20;

    private final Site source;
    private final StateLog log;
    private final Predicate<String> selected;
    private final Set<ByteString> erased;
    private final TopicId topic;

    /// The scan advances these, each in the thread of its step.
    private final List<CheckpointStep.Builder> positions = new ArrayList<>();

    /// Guards the fields below.
    private final Semaphore turn = new Semaphore(1, true);

    private final MirrorDelays.Builder progress;
    private final SortedMap<Integer, List<CopiedParcel>> buffer = new TreeMap<>();
    private long bufferBytes;

    ParcelCopy(Site source, StateLog log, Predicate<String> selected, Topic steps) {
        this.source = source;
        this.log = log;
        this.selected = selected;
        topic = Uuids.topicId(steps.getTopicId()).orElseThrow();
        var state = log.state();
        erased = ErasedParcels.dropped(state);
        progress = ParcelEntries.delays(state, "").toBuilder();
        if (!progress.getTopicId().equals(steps.getTopicId())) {
            progress.clear().setTopicId(steps.getTopicId());
            steps.getPartitionsList()
                    .forEach(_ -> progress.addSeries(state.end()).addStepsBuilder());
        }
        progress.getStepsList().forEach(step -> positions.add(resumed(step)));
    }

    /// Reads a step again if it may have parcels of a topic that is no longer skipped.
    private CheckpointStep.Builder resumed(CheckpointStep was) {
        var skipped = was.getTopicsList().stream()
                .filter(one -> one.getEnd() > was.getCursor())
                .toList();
        var step = was.toBuilder().clearTopics();
        return skipped.stream().anyMatch(one -> selected.test(one.getName()))
                ? step.setEnd(was.getCursor()).clearLastLeaderEpoch()
                : step.addAllTopics(skipped);
    }

    /// Fails unless the scan is complete.
    MirrorDelays run() {
        ParcelEntries.requireRoom(log.state());
        flush();
        var incomplete = new DelayScan(source.services(), topic, positions, this::add)
                .run(Deadline.after(SCAN_SECONDS, TimeUnit.SECONDS), PATIENCE);
        for (int step = 0; step < positions.size(); step++) {
            noteProgress(step);
        }
        flush();
        ProblemException.throwIfPresent(incomplete.map(why -> ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_TIMED_OUT, "the delayed jobs are not all copied yet: " + why)));
        return progress.build();
    }

    private void add(int step, List<CopiedParcel> parcels) {
        source.checkCancelled();
        turn.acquireUninterruptibly();
        try {
            noteProgress(step);
            var skipped = new TreeMap<String, Long>();
            for (var one : parcels) {
                if (erased.contains(one.getParcel().getTopicId())) {
                    continue;
                }
                if (selected.test(one.getParcel().getTopic())) {
                    buffer.computeIfAbsent(step, _ -> new ArrayList<>()).add(one);
                    bufferBytes += one.getSerializedSize();
                } else {
                    skipped.put(one.getParcel().getTopic(), one.getOffset() + 1);
                }
            }
            var position = positions.get(step);
            position.getTopicsList().forEach(one -> skipped.merge(one.getName(), one.getEnd(), Math::max));
            position.clearTopics();
            skipped.forEach((name, end) ->
                    position.addTopicsBuilder().setName(name).setEnd(end).setSkipped(true));
            if (bufferBytes > BUFFER_BYTES) {
                flush();
            }
        } finally {
            turn.release();
        }
    }

    /// A truncated step begins a new series, so that its cursor does not apply to the parcels that it had before.
    private void noteProgress(int step) {
        var position = positions.get(step);
        if (position.getTruncated()) {
            flush();
            progress.setSeries(step, log.state().end())
                    .setSteps(step, position.clearTruncated().build());
            flush();
        }
        progress.setSteps(step, position.build());
    }

    private void flush() {
        log.update(state -> {
            var changes = new Changes();
            ErasedParcels.list(state, buffer.values(), changes);
            var settled = ParcelEntries.delays(state, ParcelEntries.SETTLED);
            var tails = Site.concurrently(buffer.keySet(), step -> tail(state, step, settled));
            long number = state.end();
            for (var tail : tails) {
                var parcels = new ArrayList<>(tail.parcels());
                parcels.addAll(buffer.getOrDefault(tail.step(), List.of()));
                var name = tail.name();
                for (var entry : ParcelEntries.split(state, tail.step(), parcels)) {
                    entry.setSeries(progress.getSeries(tail.step()));
                    changes.put(Kind.PARCELS, name.orElse(ParcelEntries.name(tail.step(), number++)), entry.build());
                    name = Optional.empty();
                }
            }
            // The progress goes last, because large changes are not atomic.
            return progress.build().equals(ParcelEntries.delays(state, ""))
                    ? changes
                    : changes.put(Kind.DELAYS, progress.build());
        });
        buffer.clear();
        bufferBytes = 0;
    }

    /// @param name empty if no entry of the step takes more parcels
    private record Tail(int step, Optional<String> name, List<CopiedParcel> parcels) {}

    private Tail tail(MirrorState state, int step, MirrorDelays settled) {
        return state.last(Kind.PARCELS, ParcelEntries.name(step, 0), ParcelEntries.name(step + 1, 0))
                .filter(last -> !last.getValue().getFull()
                        && last.getValue().hasSeries()
                        && last.getValue().getSeries() == progress.getSeries(step))
                .map(last -> new Tail(
                        step,
                        Optional.of(last.getKey()),
                        ParcelEntries.waiting(log, last.getKey(), last.getValue(), settled)))
                // The entries may have been larger. A split is not atomic, so it must not move stored parcels.
                .filter(tail -> !ParcelEntries.isFull(state, tail.parcels()))
                .orElseGet(() -> new Tail(step, Optional.empty(), List.of()));
    }
}
