package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.MemoryShares;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.RequestChecks;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;

/// Creates, changes and deletes queues.
final class Administration {
    private static final int DELETIONS_MAX = 64;

    private final NavigableMap<String, WorkQueue> queues;
    private final MemoryShares shares;
    private final Losses losses;
    private final Rules rules;
    /// The latest deletions, in memory only. A retried deletion succeeds without deleting a new queue of that name.
    private final SequencedSet<QueueRequest.Delete> deletions = new LinkedHashSet<>();

    Administration(NavigableMap<String, WorkQueue> queues, MemoryShares shares, Losses losses, Rules rules) {
        this.losses = losses;
        this.queues = queues;
        this.shares = shares;
        this.rules = rules;
    }

    static QueueReply.Refused notFound(String queue) {
        return new QueueReply.Refused(QueueError.QUEUE_NOT_FOUND, "queue '%s' does not exist".formatted(queue));
    }

    QueueReply create(QueueRequest.Create create, Topics topics, Changes changes) {
        var existing = queues.get(create.queue());
        if (existing != null) {
            var hint =
                    existing.meta().settings().isOfConsumerGroup() ? ": it stores the configs of a consumer group" : "";
            return existing.meta().applied(create.request()).isPresent()
                    ? Descriptions.describe(existing, topics, changes)
                    : new QueueReply.Refused(
                            QueueError.QUEUE_EXISTS, "queue '%s' already exists%s".formatted(create.queue(), hint));
        }
        var added = create.settings().allTopics();
        long bytes = QueueMemory.fixedBytes(create.settings(), Subscriptions.partitionCount(added, topics));
        if (!shares.admits(create.user(), bytes)) {
            return exhausted(create.user(), bytes);
        }
        if (!fitsHeap(create.user(), bytes, added, topics)) {
            return new QueueReply.Refused(QueueError.BUSY, shares.heapRefusal(create.user(), bytes));
        }
        var meta = new QueueMeta(
                create.incarnation(),
                create.user(),
                create.settings(),
                0,
                0,
                Totals.ZERO,
                0,
                0,
                List.of(),
                true,
                LetterState.NONE);
        var queue = new WorkQueue(create.queue(), meta, shares, losses, rules);
        queues.put(queue.name(), queue);
        queue.store(meta.remembering(create.request(), 0), changes);
        Subscriptions.configure(queue, added, topics, create.offsets(), changes);
        return Descriptions.describe(queue, topics, changes);
    }

    QueueReply alter(WorkQueue queue, QueueRequest.Alter alter, Topics topics, Changes changes) {
        var before = queue.settings();
        var after = queue.meta().applied(alter.request()).isPresent()
                ? before
                : alter.change().apply(before);
        if (after.equals(before)) {
            return Descriptions.describe(queue, topics, changes);
        }
        var problem = RequestChecks.problem(after);
        if (problem.isPresent()) {
            return RequestChecks.invalid(problem.get());
        }
        if (!after.heldSince(before).stream().allMatch(alter.mayHold())) {
            return new QueueReply.Refused(
                    QueueError.BUSY, "another request has just changed the queue's topics or its hold: try again");
        }
        long open = queue.slots().records() + queue.pages().jobs();
        var disorder = RequestChecks.orderProblem(before, after, open);
        if (disorder.isPresent()) {
            return RequestChecks.invalid(disorder.get());
        }
        var added = new ArrayList<>(after.allTopics());
        added.removeAll(Set.copyOf(before.allTopics()));
        long moreBytes = growthBytes(queue, after, added, topics);
        if (!shares.admits(queue.meta().user(), moreBytes)) {
            return exhausted(queue.meta().user(), moreBytes);
        }
        if (!fitsHeap(queue.meta().user(), moreBytes, added, topics)) {
            return new QueueReply.Refused(
                    QueueError.BUSY, shares.heapRefusal(queue.meta().user(), moreBytes));
        }
        var meta = queue.meta().with(after).remembering(alter.request(), 0);
        queue.store(
                after.deadTopic().equals(before.deadTopic())
                        ? meta
                        : meta.withLetters(0, 0).with(meta.letterState().withCounted(false)),
                changes);
        Subscriptions.configure(queue, added, topics, alter.offsets(), changes);
        if (after.ordered() != before.ordered() || after.committedOnly() != before.committedOnly()) {
            queue.sources().forEach(source -> queue.feed().restart(source, changes));
        }
        if (!before.ordered()) {
            queue.growths().reread(queue.sources(), topics, changes);
        }
        queue.settling().review(changes);
        return Descriptions.describe(queue, topics, changes);
    }

    /// A full heap refuses only further topics, and not those of a restore.
    private boolean fitsHeap(String user, long moreBytes, List<String> added, Topics topics) {
        return shares.fitsHeap(user, moreBytes)
                || added.isEmpty()
                || added.stream().flatMap(name -> topics.topic(name).stream()).anyMatch(Topics.Topic::isImporting);
    }

    /// Returns the extra memory for the new settings. Removing a partition that has no cursor yet frees nothing.
    private static long growthBytes(WorkQueue queue, QueueSettings after, List<String> added, Topics topics) {
        var names = Set.copyOf(after.allTopics());
        long kept = queue.sources().stream()
                .filter(source -> names.contains(Descriptions.topicOf(source.partition(), topics)))
                .count();
        return QueueMemory.fixedBytes(after, kept + Subscriptions.partitionCount(added, topics))
                - QueueMemory.fixedBytes(queue.settings(), queue.sources().size());
    }

    private QueueReply exhausted(String user, long moreBytes) {
        return new QueueReply.Refused(
                QueueError.MEMORY_EXHAUSTED, shares.shareRefusal(user, moreBytes, "queues", "delete queues"));
    }

    QueueReply seek(WorkQueue queue, QueueRequest.Seek seek, Topics topics, Changes changes) {
        if (queue.meta().applied(seek.request()).isEmpty()) {
            var refusal = refusal(queue, seek, topics);
            if (refusal.isPresent()) {
                return refusal.get();
            }
            queue.store(queue.meta().remembering(seek.request(), 0), changes);
            move(queue, seek, topics, changes);
        }
        return Descriptions.describe(queue, topics, changes);
    }

    /// Remembers the request last, so that a repetition completes an interrupted import.
    QueueReply importProgress(WorkQueue queue, QueueRequest.Import request, Topics topics, Changes changes) {
        var seek = request.seek();
        return queue.meta()
                .applied(seek.request())
                .<QueueReply>map(applied -> new QueueReply.Controlled(applied.kicked()))
                .or(() -> refusal(queue, seek, topics))
                .orElseGet(() -> {
                    move(queue, seek, topics, changes);
                    int partitions = new Imports(queue, request, changes).run();
                    queue.store(queue.meta().remembering(seek.request(), partitions), changes);
                    return new QueueReply.Controlled(partitions);
                });
    }

    private static Optional<QueueReply> refusal(WorkQueue queue, QueueRequest.Seek seek, Topics topics) {
        return seek.starts().keySet().stream()
                .filter(partition -> queue.source(partition).isEmpty())
                .min(Comparator.naturalOrder())
                .map(unknown -> RequestChecks.invalid("queue '%s' does not read partition %d of topic '%s'"
                        .formatted(queue.name(), unknown.partition(), Descriptions.topicOf(unknown, topics))));
    }

    /// Writes all cursors in one part, so a seek happens in all of its partitions or in none.
    private void move(WorkQueue queue, QueueRequest.Seek seek, Topics topics, Changes changes) {
        var voided = new ArrayList<Source>();
        for (var source : queue.sources()) {
            var start = Optional.ofNullable(seek.starts().get(source.partition()))
                    .or(() -> seek.others().filter(_ -> !source.ofDeadTopic()));
            if (start.isPresent()) {
                var moved = Cursor.starting(
                        queue.nextSerial(),
                        Subscriptions.absolute(start.get(), changes),
                        source.cursor().totals());
                if (seek.restores()) {
                    moved = StartOffsets.at(
                            moved,
                            seek.beginnings()
                                    .getOrDefault(source.partition(), Offset.ZERO)
                                    .value());
                }
                var logStart = Optional.ofNullable(seek.logStarts().get(source.partition()));
                losses.sought(queue, source, logStart.orElse(Offset.ZERO), changes);
                source.store(source.jobCounts().sought(moved, seek.restores(), logStart), changes);
                queue.feed().restart(source, changes);
                queue.letters().sought(source, changes);
                voided.add(source);
            }
        }
        queue.growths().reread(voided, topics, changes);
        for (var source : voided) {
            queue.slots().freeVoid(source.slots(), changes);
            queue.pages().removeVoid(source, 0, changes);
        }
    }

    /// @param deleted receives the queue after it has lost all its slots
    QueueReply delete(QueueRequest.Delete delete, Consumer<WorkQueue> deleted, Changes changes) {
        if (deletions.contains(delete)) {
            return new QueueReply.Accepted();
        }
        var queue = queues.remove(delete.queue());
        if (queue == null) {
            return notFound(delete.queue());
        }
        deletions.add(delete);
        if (deletions.size() > DELETIONS_MAX) {
            deletions.removeFirst();
        }
        losses.removeAll(queue.name(), changes);
        changes.put(new QueueRecord.QueueRemoved(queue.name()));
        List.copyOf(queue.sources()).forEach(source -> queue.remove(source, changes));
        queue.growths().advance(changes);
        queue.takes().refuseAll(notFound(queue.name()), changes);
        queue.kicks().refuseAll(notFound(queue.name()), changes);
        queue.memory().release();
        deleted.accept(queue);
        return new QueueReply.Accepted();
    }
}
