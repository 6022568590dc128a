package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Receipt;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Copies dying records to their dead topic, in transactions. It outlives coordinators, as a slow real one may.
final class SimMover {
    static final long LEASE_MILLIS = 300;

    private final QueueSim sim;
    private final SimTransactions transactions;

    SimMover(QueueSim sim, long producerId) {
        this.sim = sim;
        this.transactions = new SimTransactions(sim, producerId);
    }

    void take() {
        long waitMillis = sim.isCalm() ? 20_000 : 500;
        sim.call(
                new QueueRequest.TakeDying(sim.random.nextInt(1, 6), 400, waitMillis, LEASE_MILLIS),
                waitMillis,
                reply -> sim.time.after(sim.fails(15) ? 400 : 5, () -> move(((QueueReply.Dying) reply).ranges())));
    }

    private void move(List<QueueReply.DyingRange> ranges) {
        var receipts = new ArrayList<Receipt>();
        var targets = new TreeMap<String, Integer>();
        for (var dying : ranges) {
            var range = dying.range();
            sim.history.received(range);
            for (var offset = range.start(); offset.isBefore(range.end()); offset = offset.plus(1)) {
                var receipt = range.receipt(dying.queue(), offset);
                if (sim.canRead(receipt) && !sim.fails(10)) {
                    receipts.add(receipt);
                    targets.merge(
                            dying.death().cause() == Death.Cause.REDRIVEN ? "mail" : dying.deadTopic(),
                            1,
                            Integer::sum);
                } else {
                    sim.tell(new QueueRequest.Settle(
                            dying.queue(),
                            List.of(receipt.settle(
                                    sim.canRead(receipt) ? LeaseVerdict.UNREADABLE : LeaseVerdict.GONE))));
                }
            }
        }
        transactions.write(receipts, () -> targets.forEach(this::append), this::take);
    }

    private void append(String topic, int letters) {
        sim.count("dead letters written");
        var partition = sim.any(sim.topics.existing().stream()
                .filter(each -> each.topic.equals(topic))
                .toList());
        partition.append(
                SimPartition.Kind.UNDECIDED, sim.random.longs(letters, 0, 4).toArray());
        sim.time.after(sim.random.nextInt(100), () -> partition.endTransaction(SimPartition.Kind.COMMITTED));
    }
}
