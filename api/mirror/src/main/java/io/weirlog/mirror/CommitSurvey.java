package io.weirlog.mirror;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.metadata.core.Feature;
import io.weirlog.mirror.core.ClusterView;
import io.weirlog.mirror.core.Commits;
import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.Positions;
import io.weirlog.mirror.readers.Readers;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.MirrorCommits;
import io.weirlog.storage.v1.MirrorDelays;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.MirrorServiceGrpc;
import io.weirlog.v1.SnapshotCommitsRequest;
import io.weirlog.v1.SnapshotCommitsResponse;
import io.weirlog.v1.TopicBounds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds out which of the source's transactions a checkpoint includes (ADR 181). Only [#settled] and [#isOn] may be
/// called beside the survey, and only they do not block.
final class CommitSurvey {
    private static final int SNAPSHOTS_MAX = 3;

    /// The broker makes about ten calls in a row for a snapshot. One that is given up has delayed the commits in vain,
    /// and the source refuses the next for a while.
    private static final Duration SNAPSHOT_MAX = Duration.ofSeconds(15);

    private final Site source;
    private final StateLog log;
    private final Supplier<MirrorDelays> delayScan;

    /// The source's last stable offsets before this session's first snapshot, by the topics' ids.
    private volatile @Nullable Map<ByteString, List<Long>> firstStable;

    private SnapshotCommitsResponse last = SnapshotCommitsResponse.getDefaultInstance();

    /// @param delayScan stores the source's new delayed jobs
    CommitSurvey(Site source, StateLog log, Supplier<MirrorDelays> delayScan) {
        this.source = source;
        this.log = log;
        this.delayScan = delayScan;
    }

    /// Whether the lanes copy open transactions, and so each checkpoint needs a snapshot.
    boolean isOn() {
        return firstStable != null;
    }

    /// Switches on if both clusters have the feature. No checkpoint without a snapshot may be pending.
    void begin(Catalog catalog, int lowerFeatureLevel) {
        if (!isOn() && Feature.COPIED_TRANSACTIONS.isIn(lowerFeatureLevel)) {
            var topics = catalog.topics();
            var extents = catalog.extents(topics.values(), Isolation.ISOLATION_READ_COMMITTED);
            firstStable = topics.values().stream()
                    .filter(topic -> extents.containsKey(topic.name()))
                    .collect(Collectors.toMap(
                            topic -> topic.id(),
                            topic -> Objects.requireNonNull(extents.get(topic.name()))
                                    .ends()));
        }
    }

    /// Returns the offset before which the stored checkpoint, and each later one, includes all transactions.
    long settled(Lane lane) {
        var first = firstStable;
        if (first == null) {
            return Long.MAX_VALUE;
        }
        var state = log.state();
        var offsets = state.get(Kind.COMMITS).isEmpty()
                ? first.getOrDefault(lane.source().id(), List.of())
                : state.get(Kind.COMMITS, Commits.name(lane.source().id()))
                        .map(MirrorCommits::getSettledList)
                        .orElse(List.of());
        return at(offsets, lane.partition());
    }

    private static long at(List<Long> offsets, int partition) {
        return partition < offsets.size() ? offsets.get(partition) : 0;
    }

    /// Adds the delayed jobs and the commits to the readers' positions.
    ///
    /// A promotion aborts the deliveries after the snapshot, so the movers' cursors come from a scan before it. The
    /// work before the snapshot may have delayed more jobs, so a second scan must find all of those (Y3).
    Positions complete(List<PackedReader> readers, MirrorState sourceState) {
        var delays = delayScan.get();
        if (!isOn()) {
            return new Positions(readers, delays);
        }
        var copied = log.state().stream(Kind.TOPIC)
                .map(one -> one.getValue().getSourceTopicId())
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toSet());
        for (int snapshots = 0; snapshots < SNAPSHOTS_MAX; snapshots++) {
            last = source.callOnce(
                    MirrorServiceGrpc.getSnapshotCommitsMethod(),
                    SnapshotCommitsRequest.getDefaultInstance(),
                    SNAPSHOT_MAX);
            var later = last.getHasDelays() ? delayScan.get() : delays;
            if (!hasSkipped(delays, later)) {
                var changed =
                        last.getReadersList().stream().map(CommitSurvey::reader).toList();
                var commits = new Commits(topics(copied), Readers.unpaused(source, sourceState, changed));
                return new Positions(readers, delays, Optional.of(commits));
            }
            delays = later;
        }
        throw new ProblemException(ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_TIMED_OUT,
                "the source deletes delivered jobs before the mirror has read them"));
    }

    /// Whether the source has deleted parcels that the earlier scan had not reached.
    private boolean hasSkipped(MirrorDelays earlier, MirrorDelays later) {
        if (later.getStepsCount() == 0) {
            return false;
        }
        var request = ListOffsetsRequest.newBuilder();
        IntStream.range(0, later.getStepsCount())
                .forEach(step -> request.addPartitions(io.weirlog.server.Positions.query(
                        InternalTopics.DELAYED, later.getTopicId(), step, io.weirlog.server.Positions.EARLIEST)));
        var starts = source.call(
                ConsumerServiceGrpc.getListOffsetsMethod(),
                request.build(),
                response -> response.getOffsetsList().stream().map(ListedOffset::getProblem));
        return IntStream.range(0, later.getStepsCount())
                .anyMatch(step -> starts.getOffsets(step).getOffset()
                        > (step < earlier.getStepsCount()
                                ? earlier.getSteps(step).getEnd()
                                : 0));
    }

    private static PackedReader reader(ByteString bytes) {
        try {
            return PackedReader.of(CheckpointReader.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new ProblemException(ServerProblems.internal("a position of the source is malformed: " + e));
        }
    }

    /// @param copied the topics that existed before the snapshot, and have copies
    private Map<String, MirrorCommits> topics(Set<ByteString> copied) {
        var topics = new TreeMap<String, MirrorCommits>();
        // A promotion takes a topic without an entry for a new one, and would abort all its transactions.
        for (var name : copied.stream().map(Commits::name).toList()) {
            var former = log.state().get(Kind.COMMITS, name).orElse(MirrorCommits.getDefaultInstance());
            topics.put(name, former.toBuilder().setDeleted(true).build());
        }
        var stable = byId(last.getStableList());
        for (var ends : last.getEndsList()) {
            var name = Commits.name(ends.getTopicId());
            var commits = MirrorCommits.newBuilder()
                    .addAllEnds(ends.getOffsetsList())
                    .addAllSettled(stable.getOrDefault(ends.getTopicId(), List.of()));
            // Only a topic that is not copied gets this far without its ends.
            topics.put(
                    name,
                    ends.getOffsetsCount() > 0
                            ? commits.build()
                            : log.state().get(Kind.COMMITS, name).orElse(commits.build()));
        }
        return topics;
    }

    /// Returns a problem if the last snapshot lacks the ends of one of these topics.
    Optional<String> lacking(ClusterView original) {
        var ends = byId(last.getEndsList());
        return original.topics().values().stream()
                .filter(topic -> List.of().equals(ends.get(topic.id())))
                .map(topic -> "a partition of the source's topic " + topic.name() + " has no leader that answers")
                .findFirst();
    }

    /// Returns the view with the starts of the last snapshot. A later start may rest on work that a promotion aborts.
    ClusterView withStarts(ClusterView original) {
        var starts = byId(last.getStartsList());
        var extents = new HashMap<String, Extent>();
        original.topics()
                .forEach((name, topic) -> Optional.ofNullable(original.extents().get(name))
                        .ifPresent(extent -> {
                            var earlier = IntStream.range(0, extent.starts().size())
                                    .mapToObj(number -> Math.min(
                                            extent.starts().get(number),
                                            at(starts.getOrDefault(topic.id(), List.of()), number)));
                            extents.put(name, new Extent(earlier.toList(), extent.ends()));
                        }));
        return new ClusterView(original.traits(), original.state(), original.topics(), extents, original.fates());
    }

    private static Map<ByteString, List<Long>> byId(List<TopicBounds> topics) {
        return topics.stream().collect(Collectors.toMap(TopicBounds::getTopicId, TopicBounds::getOffsetsList));
    }
}
