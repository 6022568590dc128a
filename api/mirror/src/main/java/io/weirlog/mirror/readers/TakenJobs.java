package io.weirlog.mirror.readers;

import io.grpc.Deadline;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.DelayScan;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.restore.ParcelIds;
import io.weirlog.storage.v1.CheckpointStep;
import io.weirlog.storage.v1.CopiedParcel;
import io.weirlog.storage.v1.DelayParcel;
import io.weirlog.storage.v1.MirrorHandover;
import io.weirlog.storage.v1.MirrorParcels;
import io.weirlog.v1.Topic;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// The fork of `__delayed`: which delayed jobs a failover has taken over (Y9). Its methods block, and may be repeated.
///
/// Jobs move between the steps of `__delayed`, so offsets cannot tell them apart. The promoted cluster keeps their ids
/// instead, and a failback hands over the others. The former primary's own jobs are then void at its next promotion.
public final class TakenJobs {
    /// The empty entry with this name follows the ids of a promotion.
    private static final String COMPLETE = "";

    private static final int IDS_PER_ENTRY = 20_000;
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final StateLog log;
    private final ParcelPuts puts;
    private final Map<String, Recipient> recipients;
    private final ParcelIds taken = new ParcelIds();
    private final SortedMap<String, Long> counts = new TreeMap<>();

    /// The steps are read at the same time.
    private final Semaphore turn = new Semaphore(1, true);

    /// @param own the former primary's topic
    /// @param name of the primary's topic that gets its jobs
    public record Recipient(TopicView own, String name) {}

    private TakenJobs(StateLog log, ParcelPuts puts, Map<String, Recipient> recipients) {
        this.log = log;
        this.puts = puts;
        this.recipients = recipients;
    }

    /// Stores the ids of the stored parcels, before any is put. Their topics then await a failback.
    public static void record(StateLog log) {
        var state = log.state();
        if (areKnown(state)) {
            return;
        }
        var settled = ParcelEntries.delays(state, ParcelEntries.SETTLED);
        var topics = new TreeSet<String>();
        state.stream(Kind.PARCELS)
                .gather(Gatherers.mapConcurrent(
                        ParcelEntries.READS_MAX,
                        one -> ParcelEntries.waiting(log, one.getKey(), one.getValue(), settled)))
                .flatMap(List::stream)
                .map(one -> {
                    topics.add(one.getParcel().getTopic());
                    return one.getParcel().getId();
                })
                .gather(Gatherers.windowFixed(IDS_PER_ENTRY))
                .forEach(ids -> store(log, ids));
        var changes = new Changes();
        topics.forEach(name -> changes.put(Kind.HANDOVER, name, MirrorHandover.getDefaultInstance()));
        log.write(changes.put(Kind.TAKEN, COMPLETE, MirrorParcels.getDefaultInstance()));
    }

    /// Returns whether the cluster's last promotion was a failover that has recorded its jobs.
    public static boolean areKnown(MirrorState state) {
        return state.get(Kind.TAKEN, COMPLETE).isPresent();
    }

    private static void store(StateLog log, List<Long> ids) {
        var entry = MirrorParcels.newBuilder();
        ids.forEach(id -> entry.addParcelsBuilder().getParcelBuilder().setId(id));
        log.update(state -> new Changes().put(Kind.TAKEN, Long.toString(state.end()), entry.build()));
    }

    /// Puts the jobs that only the former primary has into the primary.
    ///
    /// @param former has closed the topics of these jobs
    /// @param witnesses the states with the ids of the jobs that the primary has had
    /// @param topics the primary's
    /// @param recipients by the names of the former primary's topics
    /// @return how many jobs each recipient has got
    public static SortedMap<String, Long> handOver(
            Site former,
            Site primary,
            StateLog log,
            List<StateLog> witnesses,
            Collection<TopicView> topics,
            Map<String, Recipient> recipients,
            Duration timeout) {
        var namesakes = topics.stream().filter(topic -> !topic.isClosed()).toList();
        var copies =
                namesakes.stream().filter(topic -> topic.mark().isPresent()).toList();
        var standIns = recipients.values().stream()
                .filter(one -> !one.name().equals(one.own().name()))
                .map(Recipient::name)
                .collect(Collectors.toSet());
        var jobs = new TakenJobs(
                log,
                new ParcelPuts(
                        primary,
                        log.state(),
                        copies,
                        namesakes.stream()
                                .filter(topic -> standIns.contains(topic.name()))
                                .toList()),
                recipients);
        witnesses.forEach(jobs::learn);
        former.retry(() -> DelayedJobs.steps(former)).ifPresent(steps -> jobs.scan(former, steps, timeout));
        return jobs.counts;
    }

    private void learn(StateLog witness) {
        for (var name : witness.state().all(Kind.TAKEN).keySet()) {
            witness.parcels(Kind.TAKEN, name)
                    .forEach(one -> taken.add(one.getParcel().getId()));
        }
    }

    /// The first scan finds the cursors, because a step still has delivered parcels before its own.
    private void scan(Site former, Topic steps, Duration timeout) {
        var id = Uuids.topicId(steps.getTopicId()).orElseThrow();
        var positions = steps.getPartitionsList().stream()
                .map(_ -> CheckpointStep.newBuilder())
                .toList();
        for (var visitor : List.<DelayScan.Visitor>of((_, _) -> {}, (_, parcels) -> put(parcels))) {
            positions.forEach(step -> step.setEnd(step.getCursor()).clearLastLeaderEpoch());
            var incomplete = new DelayScan(former.services(), id, positions, visitor)
                    .run(Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS), PATIENCE);
            if (incomplete.isPresent()) {
                throw RestoreProblems.refused("the delayed jobs are not all handed over: " + incomplete.get());
            }
        }
    }

    private void put(List<CopiedParcel> read) {
        turn.acquireUninterruptibly();
        try {
            // An overdue parcel of a closed topic enters its step again and again, so one page may have it twice.
            var seen = new ParcelIds();
            var parcels = read.stream()
                    .map(CopiedParcel::getParcel)
                    .filter(parcel -> !taken.contains(parcel.getId()) && seen.add(parcel.getId()))
                    .flatMap(parcel -> Stream.ofNullable(recipients.get(parcel.getTopic()))
                            .filter(recipient ->
                                    parcel.getGeneration() >= recipient.own().generation())
                            .map(recipient -> parcel.toBuilder()
                                    .setTopic(recipient.name())
                                    .build()))
                    .sorted(Comparator.comparingLong(DelayParcel::getDueMillis))
                    .toList();
            var failed = Set.copyOf(puts.put(parcels, 0));
            var done =
                    parcels.stream().filter(parcel -> !failed.contains(parcel)).toList();
            if (!done.isEmpty()) {
                store(log, done.stream().map(DelayParcel::getId).toList());
            }
            for (var parcel : done) {
                taken.add(parcel.getId());
                counts.merge(puts.topicOf(parcel), (long) parcel.getRecordCount(), Long::sum);
            }
            // A parcel that has failed without a refusal belongs to a deleted topic.
            for (var kept : puts.kept()) {
                if (kept.refusal().isPresent()) {
                    throw RestoreProblems.refused("the primary refuses those of topic '" + kept.topic() + "': "
                            + kept.refusal().get());
                }
            }
        } finally {
            turn.release();
        }
    }
}
