package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.TopicFate;
import io.weirlog.v1.TopicFateKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/// Reports the deletions and erasures that the metadata have recorded, so that a mirror can follow them.
final class TopicFates {
    private TopicFates() {}

    static List<TopicFate> of(MetadataImage image, CallRights rights) {
        if (!rights.seesSettings()) {
            return List.of();
        }
        var trash = image.trash();
        var trashed = trash.deleted().keySet().stream()
                .flatMap(id -> trash.deletedTopic(id).stream())
                .toList();
        var fates = new ArrayList<TopicFate>();
        Stream.concat(trash.live().keySet().stream().flatMap(id -> image.topic(id).stream()), trashed.stream())
                .filter(topic -> rights.seesTopic(topic.name()) && rights.had(Operation.DESCRIBE, trash, topic.id()))
                .forEach(topic -> fates.add(ofKept(image, topic)));
        var restored = Stream.concat(image.topics().stream(), trashed.stream())
                .filter(topic -> RestoredTopics.isFromTrash(topic.id())
                        || !topic.archive().id().equals(topic.id()))
                .toList();
        var known = image.deletedTopics();
        // The erasure of a restored topic also concerns the topics that it had replaced, which were deleted before it.
        var erasedLater = new ArrayList<TopicId>();
        for (var id : new LinkedHashSet<>(image.state().topics().deleted().reversed())) {
            boolean isErased = trash.erased().contains(id);
            if (known.contains(id) && trash.entry(id).isEmpty()) {
                fates.add(ofGone(
                        image,
                        id,
                        restored,
                        isErased || erasedLater.stream().anyMatch(later -> RestoredTopics.replaces(later, id))));
            }
            if (isErased && RestoredTopics.isFromTrash(id)) {
                erasedLater.add(id);
            }
        }
        return fates;
    }

    private static TopicFate ofKept(MetadataImage image, TopicImage topic) {
        boolean isLive = image.topic(topic.id()).isPresent();
        return erasures(image, topic)
                .setTopicId(Uuids.bytes(topic.id()))
                .setKind(isLive ? TopicFateKind.TOPIC_FATE_KIND_LIVE : TopicFateKind.TOPIC_FATE_KIND_TRASHED)
                .setName(topic.name())
                .setMirror(topic.configs().getOrDefault(TopicConfigs.MIRROR, ""))
                .setAwaitsCompaction(TrashRules.awaitsCompaction(image.state(), topic))
                .build();
    }

    private static TopicFate ofGone(MetadataImage image, TopicId id, List<TopicImage> restored, boolean isErased) {
        var fate = TopicFate.newBuilder()
                .setKind(isErased ? TopicFateKind.TOPIC_FATE_KIND_ERASED : TopicFateKind.TOPIC_FATE_KIND_DELETED);
        for (var successor : restored) {
            boolean isFromTrash = RestoredTopics.replaces(successor.id(), id);
            if (isFromTrash || successor.archive().id().equals(id)) {
                fate = erasures(image, successor)
                        .setKind(TopicFateKind.TOPIC_FATE_KIND_RESTORED)
                        .setSuccessorId(isFromTrash ? Uuids.bytes(successor.id()) : ByteString.EMPTY);
                break;
            }
        }
        return fate.setTopicId(Uuids.bytes(id)).build();
    }

    private static TopicFate.Builder erasures(MetadataImage image, TopicImage topic) {
        var fate = TopicFate.newBuilder();
        image.trash().entry(topic.id()).ifPresent(entry -> fate.putAllErasedBefore(entry.erasedBefore()));
        return fate;
    }
}
