package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Receipt;
import java.util.List;

/// The transactions of one producer, each with receipts. Its coordinator sends each end until it is confirmed.
final class SimTransactions {
    private final QueueSim sim;
    private final long producerId;
    private int count;

    SimTransactions(QueueSim sim, long producerId) {
        this.sim = sim;
        this.producerId = producerId;
    }

    /// @param onCommit runs when the commit is decided, before the queue learns of it
    void write(List<Receipt> receipts, Runnable onCommit, Runnable then) {
        if (receipts.isEmpty()) {
            then.run();
            return;
        }
        var hold = new QueueRequest.Hold(
                receipts.getFirst().queue(), new QueueRequest.Transaction(producerId, ++count), receipts);
        if (sim.fails(10)) {
            sim.tell(hold);
            end(false, () -> write(receipts, onCommit, then));
            return;
        }
        sim.call(hold, 0, reply -> {
            boolean commits = reply instanceof QueueReply.Accepted && !sim.fails(20);
            if (commits) {
                receipts.forEach(sim.history::wrote);
                onCommit.run();
            }
            sim.time.after(sim.fails(15) ? 400 : 5, () -> end(commits, then));
        });
    }

    private void end(boolean commits, Runnable then) {
        sim.call(new QueueRequest.EndTransaction(producerId, count, commits), 0, _ -> then.run());
    }
}
