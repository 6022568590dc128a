package io.weirlog.mirror.core;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.core.Feature;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.TopicFate;
import io.weirlog.v1.TopicFateKind;
import io.weirlog.wire.MirrorMark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Decides which of the source's deletions and erasures the target lacks (ADR 185). Only the source's record of a
/// topic id counts, because a topic that is merely missing there may have been lost (Y7).
///
/// | The original | Its copy | Its copy in the trash |
/// |---|---|---|
/// | has erased records | erases them | is erased |
/// | is in the trash, or restored | goes to the trash | stays |
/// | is erased, or has left the trash | is erased | is erased |
record RemovalRules(ClusterView source, ClusterView target) {

    /// Returns the deletion of a closed topic, if the source has deleted its original.
    Optional<DeleteTopicRequest> deletion(TopicView copy) {
        return original(copy)
                .map(source::fate)
                .filter(fate -> isActive() && isDeleted(fate))
                .map(fate -> DeleteTopicRequest.newBuilder()
                        .setName(copy.name())
                        .setTopicId(copy.id())
                        .setIfMirror(copy.config(MirrorMark.CONFIG))
                        .setErase(isErased(fate, target.fate(copy.id())))
                        .build());
    }

    /// @param orphans the copies that stay closed at a promotion
    Removals removals(List<TopicView> orphans, List<CopiedTopic> copies) {
        if (!isActive()) {
            return Removals.NONE;
        }
        var copiesInSource = new HashMap<ByteString, ByteString>();
        fates(source, TopicFateKind.TOPIC_FATE_KIND_TRASHED)
                .forEach(fate -> original(fate.getMirror()).ifPresent(id -> copiesInSource.put(id, fate.getTopicId())));
        var erased = new ArrayList<String>();
        var twins = new TreeMap<String, MirrorEnds>();
        fates(target, TopicFateKind.TOPIC_FATE_KIND_TRASHED).forEach(own -> {
            var id = Uuids.uuid(own.getTopicId()).orElseThrow().toString();
            // The source forgets the mark of its copy at the erasure, so the state keeps the pair.
            var twin = target.state()
                    .get(Kind.TRASHED, id)
                    .map(MirrorEnds::getSourceTopicId)
                    .or(() -> Optional.ofNullable(copiesInSource.get(own.getTopicId())));
            twin.ifPresent(theirs -> twins.put(
                    id, MirrorEnds.newBuilder().setSourceTopicId(theirs).build()));
            original(own.getMirror())
                    .or(() -> twin)
                    .or(() -> fork(own.getName(), own.getTopicId()).map(MirrorEnds::getTopicId))
                    .filter(theirs -> isErased(source.fate(theirs), own))
                    .ifPresent(_ -> erased.add(id));
        });
        return new Removals(
                orphans.stream().flatMap(copy -> deletion(copy).stream()).toList(),
                copies.stream().flatMap(this::erasures).toList(),
                erased,
                fates(source, TopicFateKind.TOPIC_FATE_KIND_ERASED)
                        .map(TopicFate::getTopicId)
                        .collect(Collectors.toSet()),
                twins);
    }

    private boolean isActive() {
        return Feature.MIRRORED_DELETIONS.isIn(target.traits().featureLevel());
    }

    private Stream<DeleteRecordsPartition> erasures(CopiedTopic topic) {
        var theirs = source.fate(topic.sourceId());
        var own = target.fate(topic.copy().id());
        var starts = topic.extent().starts();
        return IntStream.range(0, starts.size())
                .mapToObj(number -> topic.deletion(
                        number, Math.min(starts.get(number), theirs.getErasedBeforeOrDefault(number, 0))))
                .filter(one -> one.getOffset() > own.getErasedBeforeOrDefault(one.getPartition(), 0));
    }

    /// A former primary's topic counts as a copy unless it has records that the source has never had.
    Optional<ByteString> original(TopicView own) {
        return original(own.config(MirrorMark.CONFIG))
                .or(() -> fork(own.name(), own.id())
                        .filter(fork -> target.extent(own.name())
                                .filter(extent ->
                                        TopicRules.beyond(fork, extent).isEmpty())
                                .isPresent())
                        .map(MirrorEnds::getTopicId));
    }

    private static Optional<ByteString> original(String mark) {
        return MirrorMark.parse(mark).flatMap(MirrorMark::source).map(origin -> Uuids.bytes(origin.topicId()));
    }

    private Optional<MirrorEnds> fork(String name, ByteString ownId) {
        return source.state()
                .get(Kind.FORK, name)
                .filter(fork -> fork.getSourceTopicId().equals(ownId));
    }

    private static boolean isDeleted(TopicFate fate) {
        return switch (fate.getKind()) {
            case TOPIC_FATE_KIND_TRASHED, TOPIC_FATE_KIND_RESTORED, TOPIC_FATE_KIND_ERASED -> true;
            case TOPIC_FATE_KIND_LIVE, TOPIC_FATE_KIND_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    /// A topic in the trash can only be erased as a whole.
    private static boolean isErased(TopicFate original, TopicFate copy) {
        return original.getKind() == TopicFateKind.TOPIC_FATE_KIND_ERASED
                || original.getErasedBeforeMap().entrySet().stream()
                        .anyMatch(one -> one.getValue() > copy.getErasedBeforeOrDefault(one.getKey(), 0));
    }

    private static Stream<TopicFate> fates(ClusterView cluster, TopicFateKind kind) {
        return cluster.fates().values().stream().filter(fate -> fate.getKind() == kind);
    }
}
