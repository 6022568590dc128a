package io.weirlog.mirror.readers;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.weirlog.common.TopicId;
import io.weirlog.mirror.core.CopiedTopic;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.PackedReader;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.restore.ReaderRestore;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.wire.MirrorMark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A topic of the standby, in which groups and queues get positions.
///
/// @param extent the range into which their offsets are moved
record ReadTopic(TopicView view, Extent extent, Optional<String> guard) implements ReaderRestore.Target {
    /// Returns the copies by the ids of their sources. An offset before the source's start stays as it is.
    static Map<ByteString, ReadTopic> bySourceId(List<CopiedTopic> topics) {
        var copies = new LinkedHashMap<ByteString, ReadTopic>();
        for (var topic : topics) {
            var ends = topic.extent().ends();
            var extent = new Extent(Collections.nCopies(ends.size(), 0L), ends);
            var guard = Optional.of(topic.copy().config(MirrorMark.CONFIG));
            copies.put(topic.sourceId(), new ReadTopic(topic.copy(), extent, guard));
        }
        return copies;
    }

    /// Returns the topics that have an extent, by their own ids.
    static Map<ByteString, ReadTopic> byId(Collection<TopicView> topics, Map<String, Extent> extents) {
        var known = new LinkedHashMap<ByteString, ReadTopic>();
        for (var topic : topics) {
            Optional.ofNullable(extents.get(topic.name()))
                    .ifPresent(extent -> known.put(topic.id(), new ReadTopic(topic, extent, Optional.empty())));
        }
        return known;
    }

    /// Returns the positions in these topics, with the topics' own ids and within their extents.
    static List<CheckpointPosition> translate(CheckpointReader reader, Map<ByteString, ReadTopic> topics) {
        var positions = new ArrayList<CheckpointPosition>();
        for (var one : reader.getPositionsList()) {
            var topic = topics.get(one.getTopicId());
            if (topic != null && topic.hasPartition(one.getPartition())) {
                positions.add(one.toBuilder()
                        .setTopicId(topic.view.id())
                        .setOffset(topic.clamp(one.getPartition(), one.getOffset()))
                        .build());
            }
        }
        return positions;
    }

    static ReaderRestore restore(Site site, CheckpointReader.Builder reader, Map<ByteString, ReadTopic> byId) {
        return new ReaderRestore(site, PackedReader.of(reader.build()), id -> Optional.ofNullable(byId.get(id)));
    }

    /// Runs the step of one group or queue, and returns why the cluster has refused it.
    ///
    /// @throws ProblemException if the cluster has not answered, which is not the fault of one reader
    static Optional<String> refusal(Runnable step) {
        try {
            step.run();
            return Optional.empty();
        } catch (ProblemException e) {
            int code = e.problem().getCode();
            if (code == Status.Code.CANCELLED.value()
                    || code == Status.Code.UNAUTHENTICATED.value()
                    || (RestoreProblems.isTransient(e.problem()) && code != Status.Code.RESOURCE_EXHAUSTED.value())) {
                throw e;
            }
            return Optional.of(e.problem().getMessage());
        }
    }

    @Override
    public String name() {
        return view.name();
    }

    @Override
    public TopicId id() {
        return Uuids.topicId(view.id()).orElseThrow();
    }

    @Override
    public boolean isPending() {
        return true;
    }

    @Override
    public boolean hasPartition(int partition) {
        return partition < extent.ends().size();
    }

    @Override
    public long clamp(int partition, long offset) {
        return Math.min(
                Math.max(offset, extent.starts().get(partition)), extent.ends().get(partition));
    }

    /// A reader fails alone, so its failure is passed on.
    @Override
    public void fail(String why) {
        throw RestoreProblems.refused(why);
    }
}
