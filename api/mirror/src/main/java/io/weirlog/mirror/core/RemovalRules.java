package io.weirlog.mirror.core;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.core.Feature;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.storage.v1.MirroredTopicState;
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
/// | has erased records | erases them | stays until it expires |
/// | is in the trash, or restored | goes to the trash | stays until it expires |
/// | is restored, and has erased records since | erases them, and goes to the trash | is erased once it is copied again
/// |
/// | has left the trash, or never was in it | goes to the trash if it still followed | stays until it expires |
/// | is recorded as erased | is erased | is erased |
///
/// A copy that the state has as an orphan follows only an erasure, because its user was told that it stays.
record RemovalRules(ClusterView source, ClusterView target) {

    /// Returns the deletion of a closed topic, if it is to follow that of its original.
    Optional<Change.Delete> deletion(TopicView copy) {
        return original(copy)
                .map(source::fate)
                .filter(fate -> isActive() && follows(copy, fate))
                .map(fate -> new Change.Delete(
                        erasures(copy, fate, target.extent(copy.name()).map(Extent::ends)),
                        DeleteTopicRequest.newBuilder()
                                .setName(copy.name())
                                .setTopicId(copy.id())
                                .setIfMirror(copy.config(MirrorMark.CONFIG))
                                .setErase(fate.getKind() == TopicFateKind.TOPIC_FATE_KIND_ERASED)
                                .build()));
    }

    private boolean follows(TopicView copy, TopicFate original) {
        var entry = target.state()
                .get(Kind.TOPIC, copy.name())
                .filter(one -> one.getTopicId().equals(copy.id()))
                .orElse(MirroredTopic.getDefaultInstance());
        return switch (original.getKind()) {
            case TOPIC_FATE_KIND_ERASED -> true;
            case TOPIC_FATE_KIND_TRASHED, TOPIC_FATE_KIND_RESTORED ->
                entry.getDoomed()
                        || entry.getState() != MirroredTopicState.MIRRORED_TOPIC_STATE_ORPHANED
                        || !copy.isMarked(MirrorMark.State.COPY);
            // The copy has the last records, and may have been kept for them.
            case TOPIC_FATE_KIND_DELETED ->
                entry.getDoomed() || entry.getState() == MirroredTopicState.MIRRORED_TOPIC_STATE_FOLLOWING;
            case TOPIC_FATE_KIND_LIVE, TOPIC_FATE_KIND_UNSPECIFIED, UNRECOGNIZED -> false;
        };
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
                    .filter(theirs -> isErased(source.fate(theirs), own, copies))
                    .ifPresent(_ -> erased.add(id));
        });
        return new Removals(
                orphans.stream().flatMap(copy -> deletion(copy).stream()).toList(),
                copies.stream()
                        .flatMap(one ->
                                erasures(
                                        one.copy(),
                                        source.fate(one.sourceId()),
                                        Optional.of(one.extent().starts()))
                                        .stream())
                        .toList(),
                erased,
                fates(source, TopicFateKind.TOPIC_FATE_KIND_ERASED)
                        .map(TopicFate::getTopicId)
                        .collect(Collectors.toSet()),
                twins);
    }

    private boolean isActive() {
        return Feature.MIRRORED_DELETIONS.isIn(target.traits().featureLevel());
    }

    /// @param limits by partition, the offset up to which the copy may erase, if that is known
    private List<DeleteRecordsPartition> erasures(TopicView copy, TopicFate original, Optional<List<Long>> limits) {
        var own = target.fate(copy.id());
        return IntStream.range(0, limits.map(List::size).orElse(copy.partitions()))
                .mapToObj(number -> CopiedTopic.deletion(
                        copy,
                        number,
                        Math.min(
                                limits.map(known -> known.get(number)).orElse(Long.MAX_VALUE),
                                original.getErasedBeforeOrDefault(number, 0))))
                .filter(one -> one.getOffset() > own.getErasedBeforeOrDefault(one.getPartition(), 0))
                .toList();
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

    /// A topic in the trash can only be erased as a whole. So an erasure of some records takes it only if a new copy
    /// has all the others.
    private static boolean isErased(TopicFate original, TopicFate copy, List<CopiedTopic> copies) {
        return original.getKind() == TopicFateKind.TOPIC_FATE_KIND_ERASED
                || (original.getErasedBeforeMap().entrySet().stream()
                                .anyMatch(one -> one.getValue() > copy.getErasedBeforeOrDefault(one.getKey(), 0))
                        && copies.stream().anyMatch(one -> one.sourceId().equals(original.getSuccessorId())));
    }

    private static Stream<TopicFate> fates(ClusterView cluster, TopicFateKind kind) {
        return cluster.fates().values().stream().filter(fate -> fate.getKind() == kind);
    }
}
