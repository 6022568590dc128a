package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.JobList;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

final class Descriptions {
    private static final int HOLDERS_MAX = 100;

    private Descriptions() {}

    static QueueReply describe(WorkQueue queue, Topics topics, Changes changes) {
        return describe(queue, topics, Optional.empty(), changes);
    }

    static QueueReply describe(WorkQueue queue, Topics topics, Optional<JobList.Query> jobs, Changes changes) {
        return new QueueReply.Described(
                description(queue, topics, holders(queue), hotKey(queue, topics), changes),
                jobs.map(query -> JobListing.list(queue, query, topics)));
    }

    static QueueReply export(WorkQueue queue, Topics topics, Changes changes) {
        return new QueueReply.Exported(
                description(queue, topics, List.of(), Optional.empty(), changes), Exports.of(queue, topics));
    }

    static QueueReply list(
            NavigableMap<String, WorkQueue> queues, QueueRequest.ListQueues list, Topics topics, Changes changes) {
        var rest = list.after()
                .map(name -> queues.tailMap(name, false))
                .orElse(queues)
                .values()
                .iterator();
        var page = new ArrayList<QueueDescription>();
        while (rest.hasNext() && page.size() < list.countMax()) {
            var queue = rest.next();
            if ((list.withGroupConfigs() || !queue.meta().settings().isOfConsumerGroup())
                    && (!list.onlyTransactional() || queue.slots().hasHadPending())) {
                page.add(description(queue, topics, List.of(), Optional.empty(), changes));
            }
        }
        return new QueueReply.Listed(page, rest.hasNext());
    }

    static String topicOf(TopicPartition partition, Topics topics) {
        return topics.name(partition.topicId())
                .orElseGet(() -> partition.topicId().toString());
    }

    private static QueueDescription description(
            WorkQueue queue,
            Topics topics,
            List<QueueDescription.Holder> holders,
            Optional<QueueDescription.HotKey> hotKey,
            Changes changes) {
        var meta = queue.meta();
        var partitions = queue.sources().stream()
                .map(source -> partition(queue, source, topics))
                .sorted(Comparator.comparing(QueueDescription.Partition::topic))
                .toList();
        var backlog = new QueueDescription.Backlog(meta.kicks(), 0, 0, 0, 0, 0, 0);
        var totals = meta.formerTotals().plus(new Totals.Intake(0, 0, meta.kicks()));
        for (var partition : partitions) {
            backlog = backlog.plus(partition.backlog());
            totals = totals.plus(partition.totals());
        }
        var missing = meta.settings().allTopics().stream()
                .filter(name -> topics.topic(name).isEmpty())
                .toList();
        var limit = queue.fairness()
                .limit()
                .or(() -> Optional.of(QueueDescription.Limit.MEMORY).filter(_ -> queue.postponesPartitions()));
        return new QueueDescription(
                queue.name(),
                meta.user(),
                meta.settings(),
                partitions,
                missing,
                backlog,
                totals,
                meta.letters(),
                meta.letterState().deleted(),
                queue.takes().waiting(),
                queue.memory().bytes(),
                limit,
                holders,
                hotKey,
                queue.obstacles().present(),
                changes.wallMillis());
    }

    private static QueueDescription.Partition partition(WorkQueue queue, Source source, Topics topics) {
        var ahead = source.lookahead();
        var from = source.cursor().unresolved().orElse(new Start.At(new Offset(source.offset())));
        var cursor = from instanceof Start.At(var offset) ? Optional.of(offset) : Optional.<Offset>empty();
        var figures = source.jobCounts().figures();
        var firstOpen = source.firstOpen();
        var oldest = firstOpen.or(
                () -> ahead.isEmpty() || source.ofDeadTopic() ? Optional.empty() : Optional.of(ahead.first(source)));
        return new QueueDescription.Partition(
                topicOf(source.partition(), topics),
                source.partition(),
                source.ofDeadTopic(),
                firstOpen.map(_ -> new Offset(source.start())).or(() -> cursor),
                cursor,
                // `retention.queue` deletes nothing without the epoch. The recovery may already have ended elsewhere,
                // with a fork that this coordinator has not followed yet (M7).
                source.cursor().position().lastEpoch().filter(_ -> !topics.isRecovering()),
                figures.end(),
                figures.backlog(),
                figures.totals(),
                oldest.stream().mapToLong(Slot.Span::timestampMillis).findFirst(),
                source.trouble(),
                source.cursor().marks().began().orElse(0),
                queue.takes().admission().isForbidden(source),
                source.suspectRecords());
    }

    private static List<QueueDescription.Holder> holders(WorkQueue queue) {
        var leased = new TreeMap<String, Long>();
        queue.slots().leased().forEach(open -> leased.merge(open.lease().holder(), (long) open.count(), Long::sum));
        return leased.entrySet().stream()
                .map(each -> new QueueDescription.Holder(each.getKey(), each.getValue()))
                .sorted(Comparator.comparingLong(QueueDescription.Holder::leased)
                        .reversed())
                .limit(HOLDERS_MAX)
                .toList();
    }

    private static Optional<QueueDescription.HotKey> hotKey(WorkQueue queue, Topics topics) {
        var parked = queue.pages().keys().longest();
        Slot.Span hottest = parked.map(KeyLines.Line::head).orElse(null);
        long blockedMax = parked.map(KeyLines.Line::blocked).orElse(0L);
        for (var source : queue.sources()) {
            Slot.Span head = null;
            long blocked = 0;
            for (var span : source.keyed()) {
                if (head == null || head.keyHash() != span.keyHash()) {
                    head = span;
                    blocked = 0;
                } else if (++blocked > blockedMax) {
                    hottest = head;
                    blockedMax = blocked;
                }
            }
        }
        return hottest == null
                ? Optional.empty()
                : Optional.of(new QueueDescription.HotKey(
                        topicOf(hottest.partition(), topics),
                        hottest.partition().partition(),
                        new Offset(hottest.start()),
                        blockedMax));
    }
}
