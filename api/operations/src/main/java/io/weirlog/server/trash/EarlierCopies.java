package io.weirlog.server.trash;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.trash.RestoredOffsets.Span;
import io.weirlog.storage.v1.CheckpointReader;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/// The open topics that earlier restores have filled with records of the same entry. Readers have gone on there, so a
/// repetition must not give them those records again.
///
/// @param successor the topic that has taken the place of a deleted source, from the trash or from the archive
/// @param copied by partition, the offsets of the copies of deleted records that overlap this one
/// @param names of all these topics, for a note
/// @param haveAll whether this restore only repeats the earlier ones
public record EarlierCopies(Optional<TopicImage> successor, Map<Integer, Span> copied, String names, boolean haveAll) {
    /// @param offsets those of this restore, by partition
    /// @param logs looks up the offsets of a live partition
    public static EarlierCopies of(
            TrashedTopic source, List<RestoredOffsets> offsets, BiFunction<TopicImage, Integer, RestoredOffsets> logs) {
        var image = source.image();
        var id = source.topic().id();
        var successor = successor(source);
        var names = new TreeSet<>(successor.map(TopicImage::name).stream().toList());
        var copied = new HashMap<Integer, Span>();
        var copies = image.topics().stream()
                .filter(one -> RestoredTopics.isFromTrash(one.id(), id) && !RestoredTopics.replaces(one.id(), id))
                .filter(one -> !RestoredTopics.awaitsReaders(image, one))
                .toList();
        for (var copy : copies) {
            for (int number = 0;
                    number < Math.min(offsets.size(), copy.partitions().size());
                    number++) {
                var log = logs.apply(copy, number);
                // A complete restore has erased its records, and writers may have added others to its topic since.
                long erasedBefore = image.trash()
                        .erasedBefore(new TopicPartition(id, number))
                        .value();
                if (log.start() >= erasedBefore
                        && log.end() > offsets.get(number).start()) {
                    copied.merge(number, new Span(log.start(), log.end()), Span::joined);
                    names.add(copy.name());
                }
            }
        }
        boolean addsNothing = !source.isDeleted()
                && !copied.isEmpty()
                && IntStream.range(0, offsets.size())
                        .allMatch(number -> offsets.get(number).isWithin(copied.getOrDefault(number, Span.NONE)));
        return new EarlierCopies(successor, copied, String.join(", ", names), successor.isPresent() || addsNothing);
    }

    /// All topics that the trash has brought back from one ancestor share a fingerprint. Those that come from this
    /// source have begun above its leader epochs.
    private static Optional<TopicImage> successor(TrashedTopic source) {
        var image = source.image();
        var topic = source.topic();
        if (!source.isDeleted()) {
            return Optional.empty();
        }
        return image.topics().stream()
                .filter(one -> RestoredTopics.replaces(one.id(), topic.id())
                        && epochs(one).getMin() > epochs(topic).getMax()
                        && !RestoredTopics.awaitsReaders(image, one))
                .findFirst()
                .or(() -> RestoredTopics.successor(image, topic.id(), topic.name())
                        .filter(one -> !RestoredTopics.isFromTrash(one.id())));
    }

    private static IntSummaryStatistics epochs(TopicImage topic) {
        return topic.partitions().stream()
                .mapToInt(one -> one.leaderEpoch().value())
                .summaryStatistics();
    }

    /// Returns the offsets of a partition whose jobs the queue has got from one of these topics.
    public Span taken(CheckpointReader queue, int partition, long restoredEnd) {
        boolean readsSuccessor = successor.stream()
                .anyMatch(topic -> queue.getQueueTopicsList().stream()
                        .anyMatch(one -> one.getTopic().equals(topic.name())));
        return readsSuccessor ? new Span(0, restoredEnd) : copied.getOrDefault(partition, Span.NONE);
    }
}
