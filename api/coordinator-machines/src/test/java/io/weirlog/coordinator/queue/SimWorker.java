package io.weirlog.coordinator.queue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Claim;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.TopicRights;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/// A worker that takes jobs in a loop. While faults are on, it is slow, fails, settles twice, or vanishes with its
/// jobs.
final class SimWorker {
    private final QueueSim sim;
    private final String queue;
    private final String name;
    private final Style style;
    private final SimTransactions transactions;
    private Set<String> knownTopics = Set.of();
    /// As in a Work stream, the first half names the stream, and the second half counts its takes.
    private UUID lastTake;

    enum Style {
        RECEIPTS,
        SHARE_MEMBER,
        TRANSACTIONS
    }

    SimWorker(QueueSim sim, String queue, int number) {
        this.sim = sim;
        this.queue = queue;
        this.name = "worker-" + number;
        this.style = sim.any(List.of(Style.values()));
        this.transactions = new SimTransactions(sim, number);
        this.lastTake = newStream();
    }

    private UUID newStream() {
        return new UUID(-sim.newId().getLeastSignificantBits(), 0);
    }

    private UUID plus(int takes) {
        return new UUID(lastTake.getMostSignificantBits(), lastTake.getLeastSignificantBits() + takes);
    }

    void take(List<Settlement> settlements) {
        var random = sim.random;
        var wish = new QueueRequest.Wish(
                        random.nextInt(1, 9),
                        sim.fails(20) ? random.nextInt(1, 500) : 1 << 20,
                        sim.isCalm() ? 20_000 : random.nextInt(4) * 200,
                        sim.fails(20) ? OptionalLong.of(random.nextInt(1, 400)) : OptionalLong.empty(),
                        somePartitions(),
                        style == Style.SHARE_MEMBER && random.nextBoolean())
                .passingSuspects(sim.fails(20));
        if (sim.leasesAhead && style != Style.SHARE_MEMBER) {
            wish = wish.aheadAfter(random.nextInt(sim.isCalm() ? 1 : 0, 3));
        }
        lastTake = plus(1);
        var take = new QueueRequest.Take(queue, lastTake, 0, name, settlements, withSomeRights(wish));
        if (sim.fails(5)) {
            sim.tell(new QueueRequest.EndWait(queue, take.request()));
        }
        sim.call(take, wish.waitMillis(), reply -> {
            if (reply instanceof QueueReply.Taken taken) {
                knownTopics = taken.topics().orElse(knownTopics);
                sim.history.confirmed(settlements, taken.outcomes());
                taken.ranges().forEach(sim.history::received);
                sim.time.after(random.nextInt(sim.fails(15) ? 500 : 40), () -> work(taken.ranges()));
            } else {
                sim.time.after(200, () -> take(settlements));
            }
        });
    }

    private QueueRequest.Wish withSomeRights(QueueRequest.Wish wish) {
        if (style != Style.RECEIPTS) {
            return wish;
        }
        var readable = new TreeSet<>(knownTopics);
        var refused = readable.stream().filter(_ -> sim.fails(15)).collect(Collectors.toSet());
        readable.removeAll(refused);
        return wish.withRights(new TopicRights(readable, refused), wish.waitMillis());
    }

    private Optional<Set<TopicPartition>> somePartitions() {
        return style == Style.SHARE_MEMBER && sim.fails(60)
                ? Optional.of(sim.topics.existing().stream()
                        .filter(_ -> sim.fails(60))
                        .map(partition -> partition.id)
                        .collect(Collectors.toSet()))
                : Optional.empty();
    }

    private void work(List<LeasedRange> ranges) {
        if (sim.fails(10)) {
            sim.count("workers vanished");
            if (sim.fails(50)) {
                sim.tell(new QueueRequest.SettleHeld(queue, name, somePartitions(), failure()));
            } else if (style == Style.RECEIPTS && sim.fails(50)) {
                sim.count("streams resumed");
                sim.tell(new QueueRequest.GiveBackAfter(queue, plus(-1)));
                lastTake = newStream();
            }
            take(List.of());
            return;
        }
        var settlements = new ArrayList<Settlement>();
        var done = new ArrayList<Receipt>();
        for (var range : ranges) {
            Claim claim = style == Style.SHARE_MEMBER ? new Claim.Holder(name) : range.lease();
            if (sim.fails(15)) {
                var whole = new Settlement(
                        claim,
                        range.partition(),
                        range.start(),
                        range.count(),
                        sim.fails(30) ? LeaseVerdict.DONE : failure());
                sim.time.after(
                        sim.random.nextInt(3) * 10L, () -> sim.tell(new QueueRequest.Settle(queue, List.of(whole))));
            }
            for (var offset = range.start(); offset.isBefore(range.end()); offset = offset.plus(1)) {
                var receipt = range.receipt(queue, offset);
                var verdict = sim.fails(30) ? failure() : LeaseVerdict.DONE;
                if (!sim.canRead(receipt)) {
                    settlements.add(receipt.settle(LeaseVerdict.GONE));
                } else if (style == Style.TRANSACTIONS && verdict instanceof LeaseVerdict.Done) {
                    done.add(receipt);
                } else {
                    settlements.add(new Settlement(claim, range.partition(), offset, 1, verdict));
                }
            }
        }
        if (sim.fails(30)) {
            Collections.shuffle(settlements, sim.random);
        }
        transactions.write(done, () -> sim.count("results written"), () -> take(settlements));
    }

    private LeaseVerdict failure() {
        var millis = sim.random.nextBoolean() ? OptionalLong.of(sim.random.nextInt(1, 500)) : OptionalLong.empty();
        return switch (sim.random.nextInt(8)) {
            case 0 -> new LeaseVerdict.Bury("malformed");
            case 1, 2 -> new LeaseVerdict.Extend(millis);
            case 3 -> sim.fails(25) ? LeaseVerdict.UNREADABLE : LeaseVerdict.GIVE_BACK;
            case 4 ->
                sim.fails(50)
                        ? new LeaseVerdict.Lost(new LeaseVerdict.Retry(millis, ""))
                        : new LeaseVerdict.Retry(OptionalLong.of(0), "");
            default -> new LeaseVerdict.Retry(millis, "timeout");
        };
    }
}
