package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.MemoryShares;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.SiteView;
import io.weirlog.coordinator.Timetable;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueEvent;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.RequestChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// All queues of one partition of `__queues`: a pure state machine that never sees a payload.
///
/// The partition's leader replays its log into a new machine, and sends [QueueEvent.Loaded] and the topics. The machine
/// then sends a `Demand` for each partition of its queues, leases the offered ranges to takes, and stores each lease in
/// a [Slot] until it is settled. Timers, offers and waiting takes are kept in memory only.
///
/// A machine that throws an [io.weirlog.common.InvariantViolation] must not be used further.
public final class QueueMachine {
    private static final QueueReply ACCEPTED = new QueueReply.Accepted();
    private static final long RECOUNT_MILLIS = 1_000;

    private final NavigableMap<String, WorkQueue> queues = new TreeMap<>();
    private final Timetable<String> due = new Timetable<>();
    private final DyingTakes dying = new DyingTakes();
    private final MemoryShares shares;
    private final Rules rules;
    private final PendingReceipts receipts;
    private final Losses losses;
    private final Administration administration;
    private final Replay replay;
    private Topics topics = Topics.NONE;
    /// The topics that all queues have followed.
    private Topics followed = Topics.NONE;

    private SiteView site = SiteView.PRIMARY;
    private int partitions;
    private long recountMillis = Long.MIN_VALUE;
    private boolean loaded;
    private boolean topicsKnown;

    public QueueMachine(MemoryBudget budget) {
        this(budget, new Rules());
    }

    QueueMachine(MemoryBudget budget, Rules rules) {
        this.rules = rules;
        shares = new MemoryShares(budget);
        receipts = new PendingReceipts(budget, shares);
        losses = new Losses(budget);
        administration = new Administration(queues, shares, losses, rules);
        replay = new Replay(receipts, losses);
    }

    /// Applies one record of the log. Replay all records in order before the first event.
    public void replay(QueueRecord record) {
        replay.apply(record);
    }

    /// Notes the cluster's role, which the next steps obey.
    public void follow(SiteView now) {
        site = now;
    }

    /// Notes whether the feature level lets the machine store a queue's progress in a deleted topic.
    public void keepsProgress(boolean keeps) {
        losses.keepsProgress(keeps);
    }

    /// The index of the metadata that the machine waits for; empty once it has them. With older metadata it would take
    /// new topics for deleted ones.
    public OptionalLong metadataIndexNeeded() {
        return topicsKnown ? OptionalLong.empty() : OptionalLong.of(replay.metadataIndex());
    }

    /// When a [QueueEvent.Tick] is due, by the monotonic clock.
    public OptionalLong nextTickMillis() {
        long next = Math.min(due.nextMillis().orElse(Long.MAX_VALUE), dying.nextMillis());
        return next == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(next);
    }

    public QueueResult step(QueueEvent event) {
        var changes = new Changes(event.now(), rules.partRecordsTarget(), partitions(event.now()), site);
        switch (event) {
            case QueueEvent.Loaded _ -> {
                loaded = true;
                followTopics(changes);
            }
            case QueueEvent.TopicsChanged(var _, var now) -> {
                if (now.metadataIndex() >= Math.max(topics.metadataIndex(), replay.metadataIndex())) {
                    topics = now;
                    topicsKnown = true;
                    followTopics(changes);
                }
            }
            case QueueEvent.Tick _ ->
                due.due(changes.nowMillis()).forEach(name -> advance(queue(name).orElseThrow(), changes));
            case QueueEvent.Requested(var _, var number, var request) ->
                refusal(request)
                        .ifPresentOrElse(
                                refusal -> changes.reply(number, refusal), () -> answer(number, request, changes));
        }
        dying.serve(queue -> advance(queue, changes), changes);
        return changes.result();
    }

    private int partitions(Moment now) {
        if (now.monotonicMillis() >= recountMillis) {
            recountMillis = now.monotonicMillis() + RECOUNT_MILLIS;
            partitions = queues.values().stream()
                    .mapToInt(queue -> queue.sources().size())
                    .sum();
        }
        return partitions;
    }

    /// Returns the minimal records that rebuild the state (Q10).
    List<QueueRecord> records() {
        var records = new ArrayList<>(receipts.records().toList());
        losses.records().forEach(records::add);
        queues.forEach((name, queue) -> {
            records.add(new QueueRecord.QueueChanged(name, queue.meta()));
            queue.growths().records().forEach(records::add);
            for (var source : queue.sources()) {
                records.add(new QueueRecord.CursorChanged(name, source.partition(), source.cursor()));
                source.slots().forEach(open -> records.add(new QueueRecord.SlotChanged(name, open.slot())));
                source.pages().all().forEach(parked -> records.add(new QueueRecord.PageChanged(name, parked.page())));
            }
        });
        return records;
    }

    private Optional<WorkQueue> queue(String name) {
        return Optional.ofNullable(queues.get(name));
    }

    private void followTopics(Changes changes) {
        if (!loaded || !topicsKnown) {
            return;
        }
        losses.follow(topics, changes);
        for (var queue : replay.finish(shares, rules, changes)) {
            queues.put(queue.name(), queue);
            if (!queue.meta().controls()) {
                Upgrade.convert(queue, topics, changes);
            }
            queue.settling().review(changes);
            // All loaded queues must be counted before one of them takes memory for new partitions.
            queue.memory().configured(queue.settings(), queue.sources().size());
            queue.memory().charge();
        }
        var change = topics.since(followed);
        followed = topics;
        for (var queue : queues.values()) {
            if (!change.concernsNames(queue.settings().allTopics()) && !queue.postponesPartitions()) {
                continue;
            }
            Subscriptions.follow(queue, topics, changes);
            advance(queue, changes);
        }
    }

    private void advance(WorkQueue queue, Changes changes) {
        if (queue.postponesPartitions() && queue.memory().roomPartitions() > 0) {
            Subscriptions.follow(queue, topics, changes);
        }
        queue.advance(changes);
        receipts.track(queue);
        dying.track(queue);
        due.set(queue.name(), queue.nextMillis(changes.nowMillis()));
        changes.mayEndPart();
    }

    private void forget(WorkQueue deleted) {
        receipts.track(deleted);
        dying.track(deleted);
        due.remove(deleted.name());
    }

    private Optional<QueueReply> refusal(QueueRequest request) {
        if (!loaded || !topicsKnown) {
            return Optional.of(new QueueReply.Refused(
                    QueueError.COORDINATOR_LOADING, "the queue's coordinator is still loading its state: try again"));
        }
        return RequestChecks.problem(request).map(RequestChecks::invalid);
    }

    private void answer(RequestNumber number, QueueRequest request, Changes changes) {
        switch (request) {
            case QueueRequest.ToQueue toQueue ->
                queue(toQueue.queue())
                        .ifPresentOrElse(
                                queue -> answer(number, toQueue, queue, changes),
                                () -> changes.reply(number, Administration.notFound(toQueue.queue())));
            case QueueRequest.Create create -> {
                changes.reply(number, administration.create(create, topics, changes));
                queue(create.queue()).ifPresent(queue -> advance(queue, changes));
            }
            case QueueRequest.Delete delete ->
                changes.reply(number, administration.delete(delete, this::forget, changes));
            case QueueRequest.ListQueues list ->
                changes.reply(number, Descriptions.list(queues, list, topics, changes));
            case QueueRequest.Offered(var demand, var offer) -> {
                queue(demand.queue()).ifPresent(queue -> {
                    queue.feed().offered(demand, offer, changes);
                    queue.kicks().offered(demand, offer, changes);
                    advance(queue, changes);
                });
                changes.replyDecided(number, ACCEPTED);
            }
            case QueueRequest.TakeDying take -> dying.take(number, take, changes);
            case QueueRequest.EndTransaction end ->
                changes.reply(number, receipts.end(end, queue -> advance(queue, changes), changes));
        }
    }

    private void answer(RequestNumber number, QueueRequest.ToQueue request, WorkQueue queue, Changes changes) {
        queue.obstacles().observe(request, changes);
        switch (request) {
            case QueueRequest.Take take -> queue.takes().take(number, take, changes);
            case QueueRequest.Settle settle ->
                changes.reply(
                        number, new QueueReply.Settled(queue.settling().settle(settle.settlements(), false, changes)));
            case QueueRequest.SettleHeld held -> {
                queue.takes().settleHeld(held, changes);
                changes.reply(number, ACCEPTED);
            }
            case QueueRequest.Withdraw withdraw -> {
                queue.takes().withdraw(withdraw.request(), withdraw.call(), changes);
                changes.replyDecided(number, ACCEPTED);
            }
            case QueueRequest.GiveBackAfter back -> {
                queue.takes().giveBackAfter(back.request(), changes);
                changes.replyDecided(number, ACCEPTED);
            }
            case QueueRequest.EndWait end -> {
                queue.takes().endWait(end.request(), changes);
                changes.replyDecided(number, ACCEPTED);
            }
            case QueueRequest.Hold hold -> changes.reply(number, receipts.hold(queue, hold, changes));
            case QueueRequest.Describe(var _, var jobs) ->
                changes.reply(number, Descriptions.describe(queue, topics, jobs, changes));
            case QueueRequest.CountApplied(var _, var id) ->
                changes.reply(
                        number,
                        new QueueReply.Controlled(queue.meta().applied(id).isPresent() ? 1 : 0));
            case QueueRequest.Export _ -> changes.reply(number, Descriptions.export(queue, topics, changes));
            case QueueRequest.Import imported ->
                changes.reply(number, administration.importProgress(queue, imported, topics, changes));
            case QueueRequest.DescribeLosses(var name, var topic) ->
                changes.reply(number, losses.describe(name, topic));
            case QueueRequest.Alter alter -> changes.reply(number, administration.alter(queue, alter, topics, changes));
            case QueueRequest.Seek seek -> changes.reply(number, administration.seek(queue, seek, topics, changes));
            case QueueRequest.Control control -> changes.reply(number, JobControls.apply(queue, control, changes));
            case QueueRequest.Kick kick -> queue.kicks().kick(number, kick, changes);
            case QueueRequest.Obstructed report -> {
                report.obstacles().forEach(queue.obstacles()::report);
                changes.replyDecided(number, ACCEPTED);
            }
        }
        advance(queue, changes);
    }
}
