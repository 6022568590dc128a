package io.weirlog.metadata.core;

import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicArchive;
import io.weirlog.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;

/// Creates topics that continue an archive. A folder of the archive has one owner at a time, so that one head decides
/// which of a partition's objects are in use (A4).
final class RestoreRules {
    /// The highest first epoch, which leaves room for later elections.
    static final int FIRST_EPOCH_MAX = Integer.MAX_VALUE - (1 << 24);

    private RestoreRules() {}

    static Decision restore(MetadataState state, ArchiveRequest.RestoreTopic request) {
        for (var prefix : state.archives().sweptPrefixes()) {
            if (request.heads().values().stream()
                    .flatMap(head -> head.manifestKey().stream())
                    .anyMatch(key -> key.startsWith(prefix + "/"))) {
                return ArchiveRules.invalid("this cluster deletes the unused objects of " + prefix
                        + ", so it cannot restore from that checkpoint");
            }
        }
        if (request.nextProducerIdMin() > MetadataLimits.PRODUCER_IDS_END) {
            return ArchiveRules.invalid("the archive's producer ids are out of range");
        }
        return create(state, request);
    }

    static Decision undelete(MetadataState state, ArchiveRequest.UndeleteTopic request) {
        var found = state.archives().deleted().stream()
                .map(DeletedArchive::topic)
                .filter(topic -> topic.id().equals(request.deleted()))
                .findFirst();
        if (found.isEmpty()) {
            return ArchiveRules.invalid("the archive has no deleted topic with the id " + request.deleted());
        }
        var source = found.get();
        if (!TopicConfigs.effective(source.configs()).isTiered()) {
            return ArchiveRules.invalid("the backup of a compacted topic must be imported");
        }
        var lastEpoch = source.partitions().stream()
                .map(PartitionImage::leaderEpoch)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        var archive = source.archive();
        return create(
                state,
                new ArchiveRequest.RestoreTopic(request.topic(), archive.id(), archive.heads(), lastEpoch.next(), 0));
    }

    private static Decision create(MetadataState state, ArchiveRequest.RestoreTopic request) {
        var plain = TopicRules.create(state, request.topic());
        if (plain.events().isEmpty() || !(plain.events().getFirst() instanceof MetadataEvent.TopicCreated(var topic))) {
            return plain;
        }
        var problem = problem(state, request);
        if (problem.isPresent()) {
            return ArchiveRules.invalid(problem.get());
        }
        var partitions = topic.partitions().stream()
                .map(one -> new PartitionImage(
                        one.partition(), one.replicas(), one.inSyncReplicas(), one.leader(), request.firstEpoch(), 0))
                .toList();
        var heads = new TreeMap<>(request.heads());
        heads.replaceAll((_, head) -> head.withoutBacklog().withVersion(state.index()));
        var archive = new TopicArchive(heads.isEmpty() ? topic.id() : request.archiveId(), heads);
        var events = new ArrayList<MetadataEvent>();
        events.add(new MetadataEvent.TopicCreated(
                new TopicImage(topic.name(), topic.id(), partitions, topic.configs(), archive)));
        if (request.nextProducerIdMin() > state.nextProducerId()) {
            events.add(new MetadataEvent.ProducerIdsAllocated(request.nextProducerIdMin()));
        }
        return new Decision(events, plain.reply());
    }

    private static Optional<String> problem(MetadataState state, ArchiveRequest.RestoreTopic request) {
        var topic = request.topic();
        if (request.firstEpoch().value() > FIRST_EPOCH_MAX
                || request.heads().values().stream()
                        .flatMap(head -> head.lastEpoch().stream())
                        .anyMatch(last -> !request.firstEpoch().isAfter(last))) {
            return Optional.of("leader epoch " + request.firstEpoch() + " cannot continue the archive");
        }
        if (request.heads().isEmpty()) {
            return Optional.empty();
        }
        if (!TopicConfigs.effective(topic.configs()).isTiered()
                || topic.topicId().equals(request.archiveId())) {
            return Optional.of("a topic that continues an archive needs a new id, " + TopicConfigs.REMOTE_STORAGE_ENABLE
                    + "=true and no compaction");
        }
        if (request.heads().keySet().stream().anyMatch(number -> number < 0 || number >= topic.partitions())) {
            return Optional.of("the archive has more partitions than the topic");
        }
        return state.topics().byNames().stream()
                .filter(other -> other.archive().id().equals(request.archiveId()))
                .findFirst()
                .map(owner -> "topic \"" + owner.name() + "\" already continues that archive");
    }
}
