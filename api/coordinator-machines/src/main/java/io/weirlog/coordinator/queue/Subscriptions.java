package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// Gives a queue one cursor for each partition of its topics and of its dead topic.
///
/// A queue cannot refuse the partitions that its topics get later. Those that exceed its memory are postponed: they get
/// their cursors when there is room.
final class Subscriptions {
    private Subscriptions() {}

    static long partitionCount(List<String> names, Topics topics) {
        return names.stream()
                .flatMap(name -> topics.topic(name).stream())
                .mapToLong(Topics.Topic::partitions)
                .sum();
    }

    /// Follows a change of the cluster's topics. A new partition is read from its start, so no job is missed.
    static void follow(WorkQueue queue, Topics topics, Changes changes) {
        followForks(queue, topics, changes);
        configure(queue, List.of(), topics, Map.of(), changes);
    }

    /// The queue's metadata index shows which forks it has followed. It is written last, so that the next coordinator
    /// repeats an interrupted step.
    private static void followForks(WorkQueue queue, Topics topics, Changes changes) {
        long followedIndex = queue.meta().metadataIndex();
        boolean hasForked = false;
        for (var source : queue.sources()) {
            for (var fork : topics.forksAfter(source.partition(), followedIndex)) {
                queue.feed().forked(source, fork, changes);
                hasForked = true;
            }
        }
        if (hasForked) {
            queue.store(queue.meta().afterCursorsChanged(topics.metadataIndex(), queue.serial(), Totals.ZERO), changes);
        }
    }

    /// Converts a relative start time into an absolute one.
    static Start absolute(Start start, Changes changes) {
        return start instanceof Start.Ago(var millis)
                ? new Start.Time(Math.max(0, changes.wallMillis() - millis))
                : start;
    }

    /// Applies changed settings. New cursors go into the same batch, because a replay could not derive their start.
    ///
    /// @param added the topics that are new in the settings, and whose memory the caller has admitted
    static void configure(
            WorkQueue queue, List<String> added, Topics topics, Map<TopicPartition, Offset> offsets, Changes changes) {
        var settings = queue.settings();
        var kept = new HashSet<TopicId>();
        queue.fairness().configured(settings);
        queue.memory().configured(settings, queue.sources().size());
        long room = queue.memory().roomPartitions() - partitionCount(added, topics);
        for (var name : settings.allTopics()) {
            var topic = topics.topic(name);
            if (topic.isEmpty()) {
                continue;
            }
            kept.add(topic.get().id());
            boolean isAdded = added.contains(name);
            boolean dead = !settings.topics().containsKey(name);
            int priority = dead
                    ? settings.topics().values().stream().max(Integer::compare).orElse(0)
                    : settings.topics().getOrDefault(name, 0);
            int partitionsBefore = queue.sourcesOf(topic.get().id()).size();
            // An added partition began at 0, so its deleted jobs count as gone. A new topic may be a restored one.
            var laterStart = !dead && partitionsBefore > 0 ? new Start.At(Offset.ZERO) : Start.EARLIEST;
            for (int number = 0; number < topic.get().partitions(); number++) {
                var partition = new TopicPartition(topic.get().id(), number);
                var known = queue.source(partition);
                if (known.isEmpty() && !isAdded && --room < 0) {
                    break;
                }
                var start = isAdded ? start(partition, dead, queue.meta(), offsets) : laterStart;
                var source = known.orElseGet(() -> add(queue, partition, start, topics, changes));
                boolean changesRole = source.ofDeadTopic() != dead;
                if (changesRole) {
                    queue.letters().left(source, true, changes);
                    queue.feed().restart(source, changes);
                }
                source.setRole(name, priority, dead);
                source.setFilling(topic.get().isImporting());
                if (changesRole) {
                    queue.pages().review(source);
                }
            }
            if (!dead) {
                queue.growths().follow(topic.get(), partitionsBefore, changes);
            }
        }
        for (var source : List.copyOf(queue.sources())) {
            var topic = source.partition().topicId();
            if (!kept.contains(topic) && !topics.mayReturn(topic)) {
                remove(queue, source, topics, changes);
            }
        }
        queue.memory().configured(settings, queue.sources().size());
        queue.setPostponesPartitions(queue.sources().size() < partitionCount(settings.allTopics(), topics));
    }

    private static Start start(
            TopicPartition partition, boolean dead, QueueMeta meta, Map<TopicPartition, Offset> offsets) {
        var offset = offsets.get(partition);
        if (offset != null) {
            return new Start.At(offset);
        }
        return dead ? meta.letterState().startIn(partition) : meta.settings().start();
    }

    private static Source add(WorkQueue queue, TopicPartition partition, Start start, Topics topics, Changes changes) {
        var cursor = Cursor.starting(queue.nextSerial(), absolute(start, changes), Totals.ZERO);
        var source = queue.attach(partition, cursor, changes);
        source.store(cursor, changes);
        queue.store(queue.meta().afterCursorsChanged(topics.metadataIndex(), queue.serial(), Totals.ZERO), changes);
        return source;
    }

    private static void remove(WorkQueue queue, Source source, Topics topics, Changes changes) {
        boolean deleted = topics.name(source.partition().topicId()).isEmpty();
        queue.losses().left(queue, source, changes);
        queue.letters().left(source, !deleted, changes);
        var totals = source.jobCounts().closed(deleted);
        queue.store(queue.meta().afterCursorsChanged(topics.metadataIndex(), queue.serial(), totals), changes);
        queue.remove(source, changes);
    }
}
