package io.weirlog.coordinator.queue;

import static io.weirlog.common.Invariant.check;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.queue.JobModel.Job;
import io.weirlog.coordinator.queue.JobModel.Phase;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.JobList;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueEvent;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/// Checks the records that one coordinator writes for one queue against a [JobModel], after each step.
///
/// A new oracle begins with the log that its coordinator has loaded. [SimHistory] checks what spans coordinators.
final class QueueOracle {
    private final QueueSim sim;
    private final String name;
    private final StoredState.Queue stored;
    private final JobModel model = new JobModel();
    private final TakeOracle takes;
    private final ParkingOracle parking;
    private final Map<Long, Long> unaccountedByGeneration = new HashMap<>();
    private final Map<Long, List<Long>> singlesByGeneration = new HashMap<>();
    private Map<TopicPartition, Cursor> cursors = Map.of();

    QueueOracle(QueueSim sim, String name, StoredState.Queue stored, Moment now) {
        this.sim = sim;
        this.name = name;
        this.stored = stored;
        this.takes = new TakeOracle(sim, name, stored, model);
        this.parking = new ParkingOracle(sim, stored, model);
        followSettings();
        addOpened((job, slot) -> job.load(slot, now));
        parking.loaded();
        partWritten(false);
    }

    /// Checks a state that a new coordinator could load.
    void partWritten(boolean truncates) {
        if (truncates || stored.meta.isEmpty()) {
            unaccountedByGeneration.clear();
        }
        stored.cursors.forEach((partition, cursor) -> {
            long passed = cursor.position().offset() - cursor.totals().skipped();
            check(
                    stored.meta.isEmpty()
                            || cursor.totals().intake().sum() == passed - stored.unaccounted(partition, cursor),
                    "Q3: the stored books do not balance: %s",
                    cursor);
            if (stored.meta.isPresent() && cursor.unresolved().isEmpty()) {
                long now = stored.unaccounted(partition, cursor);
                var before = unaccountedByGeneration.put(cursor.generation(), now);
                var singles = new ArrayList<>(cursor.marks().singles());
                singles.removeAll(singlesByGeneration.getOrDefault(cursor.generation(), List.of()));
                singlesByGeneration.put(cursor.generation(), cursor.marks().singles());
                check(
                        before == null || before - singles.size() == now,
                        "Q3: records are neither open nor counted: %s",
                        cursor);
            }
        });
    }

    /// @param isAtRest false while the machine has work left for this moment
    void stepped(QueueEvent event, QueueResult result, boolean isAtRest) {
        model.nowMillis = event.now().monotonicMillis();
        model.wallMillis = event.now().wallMillis();
        followSettings();
        if (event instanceof QueueEvent.Requested(var _, var number, var request)) {
            dropMoved(request instanceof QueueRequest.Seek, request instanceof QueueRequest.Alter);
            var reply = result.replies().stream()
                    .filter(each -> each.number().equals(number))
                    .map(Decision.Reply::reply)
                    .findFirst();
            if (stored.meta.isPresent()
                    && !(request instanceof QueueRequest.ToQueue to
                            && !to.queue().equals(name))) {
                apply(number, request, reply);
            }
            model.advance();
        } else {
            model.advance();
            dropMoved(false, false);
        }
        if (!result.parts().isEmpty()) {

            addOpened((job, _) -> checkKicked(job));
            parking.written();
        }
        takes.stepped(result, isAtRest);
        if (isAtRest) {
            compare();
        }
    }

    private void followSettings() {
        long incarnation = stored.meta.map(QueueMeta::incarnation).orElse(0L);
        if (incarnation != model.incarnation) {
            model.incarnation = incarnation;
            model.jobs.clear();
            model.pausedUntil.clear();
            model.totals = stored.totals();
            cursors = Map.of();
        }
        stored.meta.ifPresent(meta -> model.settings = meta.settings());
    }

    /// Forgets the jobs of cursors that were moved or removed, if there was a cause.
    private void dropMoved(boolean seeks, boolean alters) {
        cursors.forEach((partition, before) -> {
            var now = stored.cursors.get(partition);
            if (now == null || now.generation() != before.generation()) {
                var topic = sim.topics.partition(partition).topic;
                check(
                        seeks
                                || !sim.topics.exists(partition)
                                || !model.settings.allTopics().contains(topic),
                        "Q3: the queue has lost its position in %s",
                        topic);
                model.jobs.removeIf(job -> job.partition.id.equals(partition));
                if (!seeks && !alters) {
                    // Loaded records may die just before or after their partition is removed.
                    model.totals = stored.totals();
                }
            }
        });
    }

    /// Adds the records that the cursors have passed since the last call.
    private void addOpened(BiConsumer<Job, Slot> added) {
        for (var slot : stored.unfinished()) {
            var span = slot.span();
            var before = cursors.get(span.partition());
            boolean isNew = before == null || before.generation() != span.generation();
            for (long offset = span.start(); offset < span.end() && !stored.isVoid(slot); offset++) {
                boolean isSingle = isSingle(stored.cursors, span.partition(), offset);
                if (!isNew
                        && (isSingle(cursors, span.partition(), offset)
                                || (!isSingle
                                        && offset
                                                < Objects.requireNonNull(before)
                                                        .position()
                                                        .offset()))) {
                    continue;
                }
                var partition = sim.topics.partition(span.partition());
                var entry = partition
                        .written(offset, span.epoch())
                        .filter(found -> found.isJob(model.settings.committedOnly()));
                check(entry.isPresent(), "Q4: offset %d is no job: %s", offset, slot);
                check(model.job(partition.id, offset).isEmpty(), "Q10: offset %d is in two slots", offset);
                var job = new Job(partition, new JobModel.Identity(model.incarnation, span.generation(), entry.get()));
                // A loaded job may have been a single that its cursor has passed and forgotten.
                if (isSingle || (isNew && partition.topic.equals("dead") && span.keyHash() == Offer.Run.NO_KEY)) {
                    job.key = Offer.Run.NO_KEY;
                }
                model.jobs.add(job);
                parking.passed(job);
                added.accept(job, slot);
            }
        }
        cursors = stored.meta.isEmpty() ? Map.of() : new LinkedHashMap<>(stored.cursors);
    }

    private static boolean isSingle(Map<TopicPartition, Cursor> cursors, TopicPartition partition, long offset) {
        var cursor = cursors.get(partition);
        return cursor != null && cursor.marks().singles().contains(offset);
    }

    /// A letter is opened only on its own kick, or within the range of an earlier one, which also decides who gets it.
    private void checkKicked(Job job) {
        if (isSingle(stored.cursors, job.partition.id, job.offset())) {
            var kick = new QueueRequest.Single(job.partition.id, job.offset() + 1, false);
            check(sim.history.singleKicks.contains(Map.entry(name, kick)), "Q12: nobody has kicked %s", job);
            sim.count("letters opened ahead");
        } else if (model.settings.deadTopic().equals(Optional.of(job.partition.topic))) {
            var kick = Objects.requireNonNull(cursors.get(job.partition.id)).kick();
            check(job.offset() < kick.end(), "Q12: %s is opened beyond %s", job, kick);
            if (kick.redrives()) {
                job.redriven = true;
                job.dying = true;
                job.key = Offer.Run.NO_KEY;
            }
        }
    }

    private void apply(RequestNumber number, QueueRequest request, Optional<QueueReply> reply) {
        switch (request) {
            case QueueRequest.Take take -> takes.arrived(number, take);
            case QueueRequest.Settle settle ->
                takes.settled(settle.settlements(), ((QueueReply.Settled) reply.orElseThrow()).outcomes());
            case QueueRequest.SettleHeld held ->
                model.where(job -> model.counts(new Claim.Holder(held.holder()), job)
                                && held.partitions()
                                        .map(only -> only.contains(job.partition.id))
                                        .orElse(true))
                        .forEach(job -> model.apply(job, held.verdict()));
            case QueueRequest.Withdraw withdraw ->
                model.where(Job::isWithWorker)
                        .forEach(job -> model.apply(
                                job,
                                new LeaseVerdict.GiveBack(Optional.of(new LeaseVerdict.Call(withdraw.call(), false)))));
            case QueueRequest.GiveBackAfter(var _, var received) ->
                model.where(job -> job.isWithWorker()
                                && job.lease.request().getMostSignificantBits() == received.getMostSignificantBits()
                                && job.lease.request().getLeastSignificantBits() > received.getLeastSignificantBits())
                        .forEach(job -> model.apply(job, LeaseVerdict.GIVE_BACK));
            case QueueRequest.Control control -> {
                if (reply.orElseThrow() instanceof QueueReply.Controlled(var jobs)) {
                    check(jobs == model.control(control.action()), "Q3: %s has changed %d jobs", control, jobs);
                    sim.count(jobs > 0 ? control.action().getClass().getSimpleName() : "controls without jobs");
                }
            }
            case QueueRequest.Hold hold -> hold(hold, reply.orElseThrow());
            case QueueRequest.EndTransaction end ->
                model.where(job -> job.phase == Phase.PENDING
                                && job.transaction.equals(
                                        new QueueRequest.Transaction(end.producerId(), end.transaction())))
                        .forEach(job -> model.apply(
                                job,
                                end.commits() ? LeaseVerdict.DONE : new LeaseVerdict.Extend(OptionalLong.empty())));
            case QueueRequest.Offered(var demand, var offer) -> {
                if (demand.queue().equals(name)) {
                    takes.offered(demand, offer);
                    // Any other record that has lost its slot fails the comparison.
                    model.jobs.removeIf(job -> !job.partition.has(job.identity.entry()) && !isStored(job));
                    // A truncation that is found late makes a single of the new leader a dead letter again.
                    model.jobs.removeIf(job -> offer instanceof Offer.Truncated
                            && job.partition.id.equals(demand.partition())
                            && job.identity.entry().epoch
                                    > demand.epoch().map(LeaderEpoch::value).orElse(0)
                            && isSingle(cursors, job.partition.id, job.offset())
                            && !isStored(job));
                }
            }
            case QueueRequest.Describe _ -> {
                var described = (QueueReply.Described) reply.orElseThrow();
                checkFigures(described.queue());
                described
                        .queue()
                        .partitions()
                        .forEach(one -> checkList(one, described.jobs().orElseThrow()));
            }
            case QueueRequest.Create _,
                    QueueRequest.Alter _,
                    QueueRequest.Seek _,
                    QueueRequest.Kick _,
                    QueueRequest.Obstructed _,
                    QueueRequest.Export _,
                    QueueRequest.CountApplied _,
                    QueueRequest.Import _,
                    QueueRequest.DescribeLosses _,
                    QueueRequest.Delete _,
                    QueueRequest.ListQueues _,
                    QueueRequest.EndWait _,
                    QueueRequest.TakeDying _ -> {}
        }
    }

    private boolean isStored(Job job) {
        return stored.unfinished().stream()
                .map(Slot::span)
                .anyMatch(span -> span.partition().equals(job.partition.id)
                        && span.start() <= job.offset()
                        && job.offset() < span.end());
    }

    private void hold(QueueRequest.Hold hold, QueueReply reply) {
        if (reply instanceof QueueReply.Refused refused && refused.error() == QueueError.TRANSACTION_ENDED) {
            return;
        }
        var held = hold.receipts().stream()
                .flatMap(receipt -> model
                        .job(receipt.partition(), receipt.offset().value())
                        .filter(job -> model.counts(receipt.lease(), job))
                        .stream())
                .filter(job -> job.phase != Phase.PENDING || job.transaction.equals(hold.transaction()))
                .toList();
        boolean accepted = reply instanceof QueueReply.Accepted;
        check(accepted == (held.size() == hold.receipts().size()), "Q9: %s for %s", reply, hold);
        if (accepted) {
            for (var job : held) {
                model.resume(job);
                job.phase = Phase.PENDING;
                job.transaction = hold.transaction();
            }
        }
    }

    private void checkFigures(QueueDescription queue) {
        long ready = model.where(model::isReady).size();
        var expected = new QueueDescription.Backlog(
                queue.backlog().unread(),
                ready,
                living(Phase.LEASED),
                living(Phase.WAITING),
                living(Phase.READY) - ready,
                living(Phase.PENDING),
                model.where(job -> job.dying).size());
        check(expected.equals(queue.backlog()), "Q3: %s is described as %s", expected, queue.backlog());
        check(
                queue.totals().intake().sum()
                        == queue.backlog().lag() + queue.totals().finished(),
                "Q3: the books do not balance: %s and %s",
                queue.totals(),
                queue.backlog());
        parking.checkStarts(queue);
        queue.full().ifPresent(limit -> sim.count("full: " + limit));
    }

    /// The list has each open job, and no single that is finished. No open letter is also listed as dead.
    private void checkList(QueueDescription.Partition partition, JobList list) {
        if (!SimOperator.TOPICS.contains(partition.topic())) {
            return;
        }
        var id = partition.partition();
        long unkicked = list.letterOffsets().getOrDefault(id.partition(), 0L);
        var listed = list.jobs().stream().map(JobList.Job::place).toList();
        for (long offset = 0; offset < sim.topics.partition(id).end(); offset++) {
            var place = new JobList.Place(partition.topic(), id.partition(), offset);
            if (model.job(id, offset).isPresent()) {
                boolean isDead = partition.ofDeadTopic()
                        && offset >= unkicked
                        && !list.kickedLetters().contains(place);
                check(listed.contains(place) && !isDead, "Q3: the open job %s is wrong in %s", place, list);
            } else if (isSingle(stored.cursors, id, offset)) {
                check(!listed.contains(place), "Q3: the finished job %s is in %s", place, list);
            }
        }
    }

    private long living(Phase phase) {
        return model.where(job -> job.phase == phase && !job.dying).size();
    }

    private void compare() {
        int records = 0;
        for (var slot : stored.unfinished()) {
            for (long offset = slot.span().start(); offset < slot.span().end(); offset++) {
                var job = model.job(slot.span().partition(), offset);
                check(job.isPresent() && job.get().isAsIn(slot), "Q10: %s is stored as %s", job, slot);
                records++;
            }
        }
        check(records == model.jobs.size(), "Q3: %d records are stored of %s", records, model.jobs);
        var totals = stored.totals();
        var expected = new Totals(
                model.totals.done(),
                model.totals.dead(),
                totals.gone(),
                totals.skipped(),
                model.totals.retried(),
                model.totals.expired(),
                totals.goneBy(),
                totals.intake());
        check(stored.meta.isEmpty() || totals.equals(expected), "Q3: %s instead of %s", totals, expected);
    }
}
