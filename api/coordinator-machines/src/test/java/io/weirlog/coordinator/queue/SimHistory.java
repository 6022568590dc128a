package io.weirlog.coordinator.queue;

import static io.weirlog.common.Invariant.check;

import io.weirlog.coordinator.queue.JobModel.Identity;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.coordinator.queue.message.Settlement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Checks the invariants that span coordinators, from committed records and from what workers and movers have learned.
final class SimHistory {
    /// What the operator has asked of each queue.
    final Set<Map.Entry<String, QueueRequest.Single>> singleKicks = new HashSet<>();

    private final SimTopics topics;
    private final StoredState committed = new StoredState();
    private final Map<Delivery, Identity> deliveries = new HashMap<>();
    private final Set<Claim.Lease> receivedLeases = new HashSet<>();
    private final Set<Identity> opened = new HashSet<>();
    private final Set<Identity> finished = new HashSet<>();
    private final Set<Identity> written = new HashSet<>();
    private final Map<Pass, Long> starts = new HashMap<>();

    private record Delivery(Claim.Lease lease, long offset) {}

    private record Pass(long incarnation, long generation) {}

    SimHistory(SimTopics topics) {
        this.topics = topics;
    }

    /// A coordinator has decided on a new lease, which may yet be lost with it.
    void leased(Claim.Lease lease, Identity job) {
        check(!finished.contains(job), "Q2: %s is leased after it was done", job);
        check(!receivedLeases.contains(lease), "Q5: %s is used twice", lease);
        deliveries.put(new Delivery(lease, job.entry().offset), job);
    }

    void received(LeasedRange range) {
        receivedLeases.add(range.lease());
    }

    Identity job(Claim.Lease lease, long offset) {
        return Objects.requireNonNull(deliveries.get(new Delivery(lease, offset)));
    }

    void confirmed(List<Settlement> settlements, List<Settlement.Outcome> outcomes) {
        for (int i = 0; i < settlements.size(); i++) {
            var each = settlements.get(i);
            if (outcomes.get(i) == Settlement.Outcome.SETTLED
                    && each.verdict() instanceof LeaseVerdict.Done
                    && each.claim() instanceof Claim.Lease lease) {
                for (long offset = each.start().value(); offset < each.end(); offset++) {
                    check(finished.add(job(lease, offset)), "Q2: %s is done twice", job(lease, offset));
                }
            }
        }
    }

    /// A transaction has committed the result or the dead letter of a job.
    void wrote(Receipt receipt) {
        var job = job(receipt.lease(), receipt.offset().value());
        check(written.add(job) && finished.add(job), "Q7, Q9: %s takes effect twice", job);
    }

    /// The leader has resolved the start of a cursor. The last answer before the commit counts.
    void resolved(long incarnation, long generation, long offset) {
        starts.put(new Pass(incarnation, generation), offset);
    }

    void committed(List<QueueRecord> part) {
        part.forEach(committed::apply);
        for (var record : part) {
            if (record instanceof QueueRecord.SlotChanged(var name, var slot) && slot.attempts() <= 1) {
                opened(name, slot.span());
            } else if (record instanceof QueueRecord.PageChanged(var name, var _)) {
                committed.queue(name).parked().forEach(job -> opened(name, job.span()));
            }
        }
    }

    private void opened(String name, Slot.Span span) {
        long incarnation = committed.queue(name).meta.orElseThrow().incarnation();
        for (long offset = span.start(); offset < span.end(); offset++) {
            topics.partition(span.partition())
                    .written(offset, span.epoch())
                    .ifPresent(entry -> opened.add(new Identity(incarnation, span.generation(), entry)));
        }
    }

    /// Returns what a queue has still to do: it must open and finish each job that its topics have.
    Optional<String> unfinished(String name, boolean countsLetters) {
        var queue = committed.queue(name);
        if (queue.meta.isEmpty()) {
            return Optional.empty();
        }
        var meta = queue.meta.get();
        if (!queue.unfinished().isEmpty() || meta.kicks() > 0) {
            return Optional.of("Q11: " + meta.kicks() + " kicks and these slots stay: " + queue.unfinished());
        }
        if (queue.cursors.values().stream().anyMatch(cursor -> cursor.kick().letters() > 0)) {
            return Optional.of("Q12: kicked letters stay in " + queue.cursors.values());
        }
        for (var partition : topics.existing()) {
            var cursor = queue.cursors.get(partition.id);
            if (!meta.settings().topics().containsKey(partition.topic)) {
                continue;
            }
            if (cursor == null
                    || cursor.unresolved().isPresent()
                    || cursor.position().offset() != partition.end()) {
                return Optional.of("Q11: " + partition.topic + " ends at " + partition.end() + ", not at " + cursor);
            }
            long start = Objects.requireNonNull(starts.get(new Pass(meta.incarnation(), cursor.generation())));
            for (var entry : partition.entries()) {
                if (entry.offset >= start
                        && !entry.compacted
                        && entry.isJob(meta.settings().committedOnly())
                        && !opened.contains(new Identity(meta.incarnation(), cursor.generation(), entry))) {
                    return Optional.of("Q3: " + entry + " of " + partition.topic + " was passed over");
                }
            }
        }
        return meta.settings()
                .deadTopic()
                .filter(_ -> countsLetters)
                .flatMap(topic -> wrongLetters(queue, meta, topic));
    }

    /// Each letter was opened, or is counted as dead. A queue learns of compaction only at a kick, and of a truncation
    /// beyond its cursor only by a fork, which this simulator lacks.
    private Optional<String> wrongLetters(StoredState.Queue queue, QueueMeta meta, String topic) {
        long letters = 0;
        boolean isExact = true;
        for (var partition : topics.existing()) {
            if (!partition.topic.equals(topic)) {
                continue;
            }
            var cursor = queue.cursors.get(partition.id);
            if (cursor == null || cursor.unresolved().isPresent()) {
                return Optional.of("Q11: " + topic + " has no position: " + cursor);
            }
            long start = Objects.requireNonNull(starts.get(new Pass(meta.incarnation(), cursor.generation())));
            isExact &= partition.epoch() == 0;
            for (var entry : partition.entries()) {
                isExact &= !entry.compacted;
                if (entry.offset < start || !entry.isJob(true) || entry.compacted || partition.epoch() > 0) {
                    continue;
                }
                boolean isDead = entry.offset >= cursor.position().offset()
                        && !cursor.marks().singles().contains((long) entry.offset);
                if (isDead == opened.contains(new Identity(meta.incarnation(), cursor.generation(), entry))) {
                    return Optional.of("Q12: the letter at " + entry + " is lost or would run twice: " + cursor);
                }
                letters += isDead ? 1 : 0;
            }
        }
        return isExact && letters != meta.letters()
                ? Optional.of("Q3: " + letters + " letters are counted as " + meta.letters() + ": " + queue.cursors)
                : Optional.empty();
    }
}
