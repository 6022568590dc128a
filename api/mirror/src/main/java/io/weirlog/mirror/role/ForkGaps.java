package io.weirlog.mirror.role;

import com.google.protobuf.ByteString;
import io.weirlog.common.OffsetGaps;
import io.weirlog.log.ContiguousBatches;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.readers.TakenJobs;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ProducerServiceGrpc;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Skips the offsets that the former primary may have given to records which were never copied (Y8). Its methods block.
///
/// The state has a topic's ends before its gap is written, so a repeated promotion imports the same batches.
record ForkGaps(RoleChange change) {
    private record Part(TopicView topic, int partition, long fork, long size) {}

    private boolean isFailover() {
        return change.role().getWasStandby()
                && change.role().getSourceDemotion().isEmpty();
    }

    private boolean hasLevel() {
        return Feature.FAILOVER_GAPS.isIn(change.cluster().getFeatureLevel());
    }

    /// Records the fork of the delayed jobs. Call it before the first one is put.
    void recordJobs() {
        if (isFailover() && hasLevel()) {
            TakenJobs.record(change.log);
        }
    }

    /// Records where the gaps of these topics begin, and tells the operator.
    void plan(List<TopicView> topics, Map<String, Extent> extents, Changes changes) {
        if (!change.role().getPrepared()) {
            List.of(Kind.GAP, Kind.TAKEN, Kind.HANDOVER).forEach(kind -> changes.removeAll(kind, change.log.state()));
        }
        if (!isFailover() || topics.isEmpty()) {
            return;
        }
        boolean hasGaps = hasLevel();
        for (var topic : topics) {
            var ends = Objects.requireNonNull(extents.get(topic.name())).ends();
            change.notes.accept("topic '%s' lacks the source's records from these offsets on: %s"
                    .formatted(
                            topic.name(),
                            IntStream.range(0, ends.size())
                                    .mapToObj(number -> number + ":" + ends.get(number))
                                    .collect(Collectors.joining(" "))));
            if (hasGaps) {
                changes.put(
                        Kind.GAP,
                        topic.name(),
                        MirrorEnds.newBuilder()
                                .setTopicId(topic.id())
                                .addAllOffsets(ends)
                                .build());
            }
        }
    }

    /// Writes the planned gaps of topics that are still sealed.
    ///
    /// @return why some of them must stay closed
    SortedMap<String, String> write(List<TopicView> topics) {
        var parts = topics.stream()
                .flatMap(topic -> forks(topic).stream().flatMap(forks -> {
                    long size = gap(topic, forks).size();
                    return IntStream.range(0, forks.size())
                            .mapToObj(number -> new Part(topic, number, forks.get(number), size));
                }))
                .toList();
        var failures = new TreeMap<String, String>();
        var results =
                Site.concurrently(parts, Site.DISTANT_CONCURRENCY, this::write).iterator();
        parts.forEach(part -> results.next()
                .ifPresent(why -> failures.putIfAbsent(
                        part.topic().name(),
                        "partition " + part.partition() + " cannot skip the lost offsets: " + why)));
        return failures;
    }

    /// Returns the change that opens the topic. The brokers learn of the gap with it.
    AlterTopicRequest.Builder opening(TopicView topic) {
        var request = Marks.opening(topic);
        forks(topic)
                .ifPresent(forks -> request.putSetConfigs(
                        TopicConfigs.OFFSET_GAPS,
                        topic.gaps()
                                .before(Collections.max(forks))
                                .with(gap(topic, forks))
                                .text()));
        return request;
    }

    private Optional<List<Long>> forks(TopicView topic) {
        return change.log
                .state()
                .get(Kind.GAP, topic.name())
                .filter(ends -> isFailover() && ends.getTopicId().equals(topic.id()))
                .map(MirrorEnds::getOffsetsList);
    }

    private OffsetGaps.Gap gap(TopicView topic, List<Long> forks) {
        var entry = change.log.state().get(Kind.TOPIC, topic.name());
        return OffsetGaps.Gap.after(
                forks, entry.map(MirroredTopic::getLagOffsets).orElse(0L));
    }

    private Optional<String> write(Part part) {
        var request = AppendRequest.newBuilder()
                .setTopic(part.topic().name())
                .setTopicId(part.topic().id())
                .setPartition(part.partition())
                .setImported(true);
        for (long end = part.fork(); end < part.fork() + part.size(); ) {
            request.setExpectedBaseOffset(end)
                    .setBatch(ByteString.copyFrom(ContiguousBatches.gap(end, end + OffsetGaps.UNIT)));
            try {
                change.site.call(ProducerServiceGrpc.getAppendMethod(), request.build());
                end += OffsetGaps.UNIT;
            } catch (ProblemException e) {
                change.site.checkCancelled();
                if (e.problem().getReason() != ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET) {
                    return Optional.of(e.problem().getMessage());
                }
                // An unclean election may have shortened the log since the barrier.
                end = Long.parseLong(e.problem().getMetadataOrThrow("log_end_offset"));
            }
        }
        return Optional.empty();
    }
}
